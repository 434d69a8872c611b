package io.balsa.discovery.redis;

import io.balsa.discovery.backend.InstanceJson;
import io.balsa.discovery.redis.RegistryRequests.Listing;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of some services in the registry.
 *
 * @param index the index of the last change in the whole registry; 0 if it has no data
 * @param firstIndex the index of the first change in the whole registry since it was empty
 * @param services the index of the last change of each listed service that has instances
 * @param instances the instances at that index, perhaps with slightly later changes
 */
record RegisteredState(long index, long firstIndex, Map<String, Long> services, List<ServiceInstance> instances) {
    private static final Log LOG = Log.of(RegisteredState.class);

    static RegisteredState of(Listing listing) {
        List<String> entries = listing.entries();
        List<ServiceInstance> instances = new ArrayList<>(entries.size());
        // The JSON has no zero byte.
        entries.forEach(entry -> add(entry.substring(entry.indexOf(' ', entry.lastIndexOf('\0')) + 1), instances));
        List<Object> state = listing.state();
        return new RegisteredState((Long) state.get(0), (Long) state.get(1), indexes(state.get(3)), instances);
    }

    private static void add(String json, List<ServiceInstance> instances) {
        try {
            instances.add(InstanceJson.read(json));
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "an instance in redis is left out, since another program has written it wrongly: {}",
                    e.getMessage());
        }
    }

    /** @param pairs services and their indexes in turn; index 0 is that of a service without instances */
    static Map<String, Long> indexes(Object pairs) {
        Map<String, Long> indexes = new HashMap<>();
        List<?> list = (List<?>) pairs;
        for (int i = 0; i < list.size(); i += 2) {
            long index = Long.parseLong(list.get(i + 1).toString());
            if (index != 0) {
                indexes.put(list.get(i).toString(), index);
            }
        }
        return indexes;
    }
}
