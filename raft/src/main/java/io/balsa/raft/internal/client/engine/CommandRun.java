package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/** The commands that one turn of the loop sends to one server. Owned by the loop, but responses may come on any thread. */
final class CommandRun implements Responses {
    private static final int MAX_COMMANDS = 512;

    private final Dispatcher dispatcher;
    private final String address;
    private final RaftService service;
    private final List<Attempt> attempts = new ArrayList<>();

    /** Null until it is sent. */
    private IntConsumer takeBack;

    /** The place of a command in a run. */
    final class Attempt implements Runnable {
        private final int number;

        /** Null once it has its response, so that the run does not retain the command. */
        private Call<?> call;

        private ClientRequest.Propose request;
        private int position;

        private Attempt(Call<?> call, int number, ClientRequest.Propose request) {
            this.call = call;
            this.number = number;
            this.request = request;
        }

        /** Takes the command back; see {@link RaftService#takeBack}. */
        @Override
        public void run() {
            if (request != null) {
                request = null;
                respond(new ClientResponse.Unavailable("it was not sent yet"));
            } else if (call != null && takeBack != null) {
                takeBack.accept(position);
            }
        }

        private void respond(ClientResponse response) {
            Call<?> responded = call;
            call = null;
            if (responded != null) {
                responded.responded(number, address, response);
            }
        }
    }

    CommandRun(Dispatcher dispatcher, String address, RaftService service) {
        this.dispatcher = dispatcher;
        this.address = address;
        this.service = service;
    }

    boolean takesMoreFor(String server, RaftService ofServer) {
        return attempts.size() < MAX_COMMANDS && address.equals(server) && service.equals(ofServer);
    }

    Attempt add(Call<?> call, int number, ClientRequest.Propose request) {
        Attempt attempt = new Attempt(call, number, request);
        attempts.add(attempt);
        return attempt;
    }

    void send() {
        attempts.removeIf(attempt -> attempt.request == null);
        List<ClientRequest.Propose> commands = new ArrayList<>(attempts.size());
        for (Attempt attempt : attempts) {
            attempt.position = commands.size();
            commands.add(attempt.request);
            attempt.request = null;
        }
        if (!commands.isEmpty()) {
            takeBack = service.submitAll(commands, this);
        }
    }

    @Override
    public void take(int first, List<ClientResponse> responses) {
        try {
            dispatcher.loop().run(() -> {
                for (int i = 0; i < responses.size(); i++) {
                    attempts.get(first + i).respond(responses.get(i));
                }
            });
        } catch (RuntimeException | Error defect) {
            // The service would swallow it.
            dispatcher.loop().failed(defect);
        }
    }
}
