package io.balsa.cap.internal.gossip;

import java.util.function.UnaryOperator;

/**
 * What messages for users call a map and its entries. One map may hold what users know under several names.
 *
 * @param map with its article, such as {@code the map 'flags'}
 * @param entry names an entry by its key
 */
public record MapNames(String map, UnaryOperator<String> entry) {
    /** The names of a map that users know by its name and keys. */
    public static MapNames of(String map) {
        return new MapNames("the map '" + map + "'", key -> "'" + key + "' in map '" + map + "'");
    }
}
