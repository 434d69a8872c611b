package io.balsa.bench;

import io.balsa.bench.balsa.BalsaProduct;
import io.balsa.bench.peer.Peers;
import io.balsa.bench.replication.ReplicationProduct;
import java.util.ArrayList;
import java.util.List;

/** Everything that is measured side by side. */
public final class Products {
    private Products() {}

    /** Balsa first, then its peers. */
    public static List<ReplicationProduct> all() {
        List<ReplicationProduct> all = new ArrayList<>(BalsaProduct.all());
        all.addAll(Peers.all());
        return List.copyOf(all);
    }

    /**
     * The product of a name.
     *
     * @throws IllegalArgumentException if no product has this name
     */
    public static ReplicationProduct named(String name) {
        return all().stream()
                .filter(product -> product.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no product is called '" + name + "'; there are "
                        + all().stream().map(ReplicationProduct::name).toList()));
    }
}
