package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.port.LinkObserver;
import io.balsa.raft.internal.port.RaftService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps the client of a session logged in at every server, so that a change of leader needs no handshake and no
 * password hash. A server without a connection is dialed after a random delay, which spreads the clients of a restarted
 * one.
 *
 * <p>When the last connection closes, all servers are dialed at once. If a few quick attempts at each address fail, the
 * client is cut off. Owned by the loop.
 */
final class StandbyLinks {
    /** An address may be a load balancer, which passes some attempts to a stopped server until it notices that. */
    private static final int QUICK_ATTEMPTS = 5;

    /** How long after the loss of the last connection such an attempt may begin, so that slow failures don't add up. */
    private static final long QUICK_ATTEMPTS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The range of a random delay before a dial. */
    private enum Delay {
        /** For a new client. A short command has ended by then, and makes no handshake that it does not need. */
        FIRST(1_000, 5_000),
        /**
         * While the client has another standby. The failover comes first, and a restarted server, whose code is still
         * cold, gets about 4% of its clients per second. All are back within the 30 s that a rolling restart waits.
         */
        AT_LEISURE(5_000, 28_000),
        /** While the client has one connection at most. */
        SOON(500, 5_000),
        /** After a server has turned the client away. Each attempt costs it a handshake. */
        AFTER_REJECTION(30_000, 90_000);

        private final long minMillis;
        private final long maxMillis;

        Delay(long minMillis, long maxMillis) {
            this.minMillis = minMillis;
            this.maxMillis = maxMillis;
        }
    }

    private final Dispatcher dispatcher;
    private final Endpoints endpoints;
    private final Loop loop;
    private final Random random;
    private final Predicate<String> isGreeted;
    private final Map<String, Link> links = new LinkedHashMap<>();
    private final Consumer<Boolean> onContact;

    /** Whether the last connection has closed, and none has opened since. */
    private boolean isDisconnected;

    /** When that connection closed. */
    private long disconnectedNanos;

    private boolean isCutOff;

    StandbyLinks(Dispatcher dispatcher, MemberPoller.Standby client, Random random) {
        this.dispatcher = dispatcher;
        this.endpoints = dispatcher.endpoints();
        this.loop = dispatcher.loop();
        this.isGreeted = client.isGreeted();
        this.onContact = client.onContact();
        this.random = random;
    }

    /** Follows the servers that the client knows now. */
    void update() {
        if (dispatcher.whyClosed() != null) {
            return;
        }
        List<String> addresses = endpoints.all();
        for (Link link : List.copyOf(links.values())) {
            if (!addresses.contains(link.address) || !endpoints.isServiceOf(link.address, link.service)) {
                links.remove(link.address).cancelDial.run();
                endpoints.forgetStandby(link.address);
            }
        }
        List<Link> added = addresses.stream()
                .filter(address -> !links.containsKey(address))
                .map(address -> new Link(address, endpoints.service(address)))
                .toList();
        for (Link link : added) {
            links.put(link.address, link);
            endpoints.setConnected(link.address, false);
            link.service.observeLink(link);
        }
        for (Link link : added) {
            if (isDisconnected || isGreeted.test(link.address)) {
                link.dial();
            } else {
                link.dialAfter(Delay.FIRST);
            }
        }
    }

    /**
     * Offers the idle connections to their servers, as after a failover that has used them all.
     *
     * @param source the server that the client polls
     */
    void offerIdle(String source) {
        endpoints.leader().ifPresent(leader -> {
            for (Link link : links.values()) {
                if (link.isOpen && !link.address.equals(leader) && !link.address.equals(source)) {
                    link.service.keepConnected(true);
                }
            }
        });
    }

    /** Whether a request to a server would cost no further handshake. */
    boolean isOpenOrOpening(String address) {
        Link link = links.get(address);
        return link != null && link.scheduled == null;
    }

    /** Forgets all links, until the next {@link #update}. */
    void reset() {
        links.values().forEach(link -> link.cancelDial.run());
        links.keySet().forEach(endpoints::forgetStandby);
        links.clear();
    }

    private Delay usualDelay() {
        return links.values().stream().filter(link -> link.isOpen).count() > 1 ? Delay.AT_LEISURE : Delay.SOON;
    }

    /** Hurries the dials when the last standby is gone, as in a quick rolling restart, until there is one again. */
    private void replanDials() {
        Delay usual = usualDelay();
        Delay outdated = usual == Delay.SOON ? Delay.AT_LEISURE : Delay.SOON;
        links.values().stream().filter(link -> link.scheduled == outdated).forEach(link -> link.dialAfter(usual));
    }

    /** Dials all servers if the last connection has just closed, and reports when all attempts have failed. */
    private void noteLoss() {
        if (links.values().stream().anyMatch(link -> link.isOpen)) {
            return;
        }
        if (!isDisconnected) {
            isDisconnected = true;
            disconnectedNanos = dispatcher.nanoTime();
            for (Link link : List.copyOf(links.values())) {
                link.failures = 0;
                link.hasFailed = false;
                link.dial();
            }
        } else if (!isCutOff && links.values().stream().allMatch(link -> link.hasFailed)) {
            isCutOff = true;
            onContact.accept(false);
        }
    }

    /** The connection to one server. */
    private final class Link implements LinkObserver {
        private final String address;
        private final RaftService service;
        private Runnable cancelDial = () -> {};
        /** The delay of the next dial; null if none is scheduled. */
        private Delay scheduled;

        private boolean isOpen;

        /** The failed attempts since this connection was open, or since the client has lost its last one. */
        private int failures;

        /** Whether those attempts have covered each IP address of the server's name, and no quick one is left. */
        private boolean hasFailed;

        Link(String address, RaftService service) {
            this.address = address;
            this.service = service;
        }

        private void setOpen(boolean open) {
            isOpen = open;
            endpoints.setConnected(address, open);
        }

        void dial() {
            cancelDial.run();
            scheduled = null;
            service.keepConnected(!isDisconnected);
        }

        void dialAfter(Delay delay) {
            cancelDial.run();
            scheduled = delay;
            long millis = random.nextLong(delay.minMillis, delay.maxMillis);
            cancelDial = loop.schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> ifCurrent(this::dial));
        }

        @Override
        public void opened() {
            inLoop(() -> {
                cancelDial.run();
                scheduled = null;
                setOpen(true);
                failures = 0;
                hasFailed = false;
                isDisconnected = false;
                replanDials();
                if (isCutOff) {
                    isCutOff = false;
                    onContact.accept(true);
                }
            });
        }

        @Override
        public void closed() {
            inLoop(() -> {
                setOpen(false);
                if (endpoints.isDisconnectedFrom(address)) {
                    // The server has probably stopped, and the others know who leads.
                    endpoints.notLeader(address);
                    dispatcher.route().noteClosed(address);
                }
                replanDials();
                dialAfter(usualDelay());
                noteLoss();
            });
        }

        @Override
        public void failed(Failure failure, int hosts) {
            inLoop(() -> {
                // A server that declines a standby connection may still accept the client.
                hasFailed = failure != Failure.NO_STANDBY && ++failures >= hosts && !hasQuickAttemptAfter(failure);
                if (isDisconnected && !hasFailed) {
                    dial();
                } else {
                    dialAfter(failure == Failure.UNREACHABLE ? usualDelay() : Delay.AFTER_REJECTION);
                }
                noteLoss();
            });
        }

        /** A rejection is a server's response, and each further one would cost it a handshake. */
        private boolean hasQuickAttemptAfter(Failure failure) {
            return failure == Failure.UNREACHABLE
                    && failures < QUICK_ATTEMPTS
                    && dispatcher.nanoTime() - disconnectedNanos < QUICK_ATTEMPTS_NANOS;
        }

        private void inLoop(Runnable event) {
            loop.execute(() -> ifCurrent(event));
        }

        private void ifCurrent(Runnable action) {
            // A call may have connected to a server that was not known at the last update.
            update();
            if (dispatcher.whyClosed() == null && links.get(address) == this) {
                action.run();
            }
        }
    }
}
