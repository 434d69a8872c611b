package io.balsa.simulation.state;

/** Shows commands and results in the messages of a simulation, in the terms of one kind of state. */
interface Notation {
    /** For a state that encodes its commands and snapshots by itself. */
    Notation BYTES = new Notation() {
        @Override
        public String command(byte[] command) {
            return BytesText.of(command);
        }

        @Override
        public String result(byte[] command, byte[] result) {
            return BytesText.of(result);
        }

        @Override
        public boolean isTyped() {
            return false;
        }
    };

    String command(byte[] command);

    String result(byte[] command, byte[] result);

    /** Whether Balsa writes the snapshots, so that advice on {@code writeState} would mislead. */
    boolean isTyped();
}
