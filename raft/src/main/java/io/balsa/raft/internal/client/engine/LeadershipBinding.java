package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.RaftService;

/** One leadership of the member in this process, to which commands are bound. Thread-safe. */
final class LeadershipBinding {
    final long fencingToken;
    final String address;

    /** Appends commands during this leadership or never, whatever {@link #hasEnded} says. */
    final RaftService service;

    private volatile boolean hasEnded;

    LeadershipBinding(long fencingToken, String address, RaftService service) {
        this.fencingToken = fencingToken;
        this.address = address;
        this.service = service;
    }

    /** Stands for a token that is not the current one. It has no service, so it must never be sent. */
    static LeadershipBinding ended(long fencingToken) {
        LeadershipBinding binding = new LeadershipBinding(fencingToken, null, null);
        binding.end();
        return binding;
    }

    void end() {
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    String whyEnded() {
        if (fencingToken <= 0) {
            return fencingToken + " is no fencing token; pass the one that LeadershipListener.started gets";
        }
        return "the leadership with fencing token " + fencingToken + " has ended"
                + (service == null ? ", or is not this member's" : "");
    }
}
