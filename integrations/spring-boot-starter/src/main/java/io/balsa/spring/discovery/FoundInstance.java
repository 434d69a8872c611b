package io.balsa.spring.discovery;

import io.balsa.discovery.InstanceList;
import io.balsa.discovery.balance.InstanceFilter;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** An instance of the registry, as Spring Cloud sees it. Spring's retries and sticky sessions rely on its equality. */
record FoundInstance(ServiceInstance instance) implements org.springframework.cloud.client.ServiceInstance {
    /** The metadata key that says whether an instance needs HTTPS, as in Spring Cloud Consul. */
    static final String SECURE = "secure";

    /** The instances that may get calls. Spring would treat the weight 0 as 1. */
    static List<org.springframework.cloud.client.ServiceInstance> callable(InstanceList list, InstanceFilter filter) {
        return list.instances().stream()
                .filter(instance -> instance.status() != ServiceStatus.UNHEALTHY && instance.weight() > 0)
                .filter(filter::matches)
                .<org.springframework.cloud.client.ServiceInstance>map(FoundInstance::new)
                .toList();
    }

    /** Spring puts a host into a URI as it is, so an IPv6 address needs its brackets. */
    static String hostInUri(String address) {
        return address.contains(":") && !address.startsWith("[") ? "[" + address + "]" : address;
    }

    static URI uriOf(org.springframework.cloud.client.ServiceInstance instance) {
        return URI.create((instance.isSecure() ? "https://" : "http://") + hostInUri(instance.getHost()) + ":"
                + instance.getPort());
    }

    @Override
    public String getInstanceId() {
        return instance.id();
    }

    @Override
    public String getServiceId() {
        return instance.name();
    }

    @Override
    public String getHost() {
        return hostInUri(instance.address());
    }

    @Override
    public int getPort() {
        return instance.port();
    }

    @Override
    public boolean isSecure() {
        return Boolean.parseBoolean(instance.metadata().get(SECURE));
    }

    @Override
    public URI getUri() {
        return uriOf(this);
    }

    @Override
    public Map<String, String> getMetadata() {
        return instance.metadata();
    }
}
