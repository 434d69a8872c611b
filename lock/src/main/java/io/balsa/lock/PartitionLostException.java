package io.balsa.lock;

/** A checkpoint was rejected, because its partition was released or has another owner. Stop the work on it. */
public final class PartitionLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for an ownership that is over. */
    public PartitionLostException(Partition partition) {
        super("the checkpoint of partition '" + partition.name() + "' was rejected: token " + partition.token()
                + " no longer owns it, and the next owner continues from the last accepted checkpoint");
    }
}
