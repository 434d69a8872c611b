package io.balsa.server.command.services;

import io.balsa.discovery.balance.Call;
import io.balsa.discovery.balance.CallRequest;
import io.balsa.discovery.balance.InstanceFilter;
import io.balsa.discovery.balance.LoadBalancer;
import io.balsa.discovery.balance.LoadBalancerConfig;
import io.balsa.discovery.balance.LoadBalancingStrategy;
import io.balsa.discovery.balance.NoInstanceException;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.json.ServiceJson;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code service resolve}: chooses one instance of a service. */
@Command(
        name = "resolve",
        description = {
            "Pick an instance of a service and print its HOST:PORT.",
            "Instances with weight 0 are never picked, and unhealthy ones only if most are unhealthy. "
                    + "Example: curl \"http://$(balsa service resolve web)/\""
        })
final class ServiceResolveCommand extends ClusterCommand {
    /** Reads a strategy by its name in configuration files. */
    static final class StrategyConverter implements ITypeConverter<LoadBalancingStrategy> {
        @Override
        public LoadBalancingStrategy convert(String text) {
            try {
                return LoadBalancingStrategy.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    @Parameters(paramLabel = "NAME", description = "Service name.")
    private String name;

    @Option(
            names = "--strategy",
            paramLabel = "STRATEGY",
            defaultValue = "random",
            converter = StrategyConverter.class,
            description = "Load-balancing strategy: random, round_robin, least_connection or consistent_hash. No state "
                    + "is kept between runs, so round_robin and least_connection always pick the same instance. "
                    + "Default: ${DEFAULT-VALUE}.")
    private LoadBalancingStrategy strategy;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "Hash key for consistent_hash: the same key maps to the same instance.")
    private String key;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            defaultValue = "",
            description = "Prefer instances whose metadata has this zone.")
    private String zone;

    @Option(names = "--healthy-only", description = "Never pick an unhealthy instance.")
    private boolean healthyOnly;

    @Option(names = "--tag", paramLabel = "TAG", description = "Pick only instances with this tag. Repeatable.")
    private List<String> tags = new ArrayList<>();

    @Option(
            names = "--version",
            paramLabel = "VERSION",
            defaultValue = "",
            description = "Pick only instances of this version.")
    private String version;

    @Override
    public Integer call() {
        if (name.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "NAME is empty; name a service, as balsa service list shows them");
        }
        if (strategy == LoadBalancingStrategy.CONSISTENT_HASH && key == null) {
            throw new CommandFailure(ExitCode.USAGE, "--strategy consistent_hash needs a --key");
        }
        List<RegisteredService> services =
                ServiceCommand.list(cluster, output, name).services();
        ServiceInstance chosen =
                choose(services.stream().map(ServiceResolveCommand::asItIs).toList());
        RegisteredService service = services.stream()
                .filter(candidate -> asItIs(candidate).equals(chosen))
                .findFirst()
                .orElseThrow();
        output.print(ServiceJson.of(service), output.isJson() ? "" : address(chosen));
        return ExitCode.OK.code();
    }

    /** The instance with its present status, which may be the result of a health check. */
    private static ServiceInstance asItIs(RegisteredService service) {
        return service.instance().withStatus(service.status());
    }

    private ServiceInstance choose(List<ServiceInstance> instances) {
        LoadBalancerConfig config =
                LoadBalancerConfig.defaults().withStrategy(strategy).withZone(zone);
        InstanceFilter filter =
                InstanceFilter.any().withHealthyOnly(healthyOnly).withTags(tags).withVersion(version);
        CallRequest request = key == null ? CallRequest.any() : CallRequest.withKey(key);
        try (LoadBalancer balancer = LoadBalancer.among(name, instances, config, filter);
                Call call = balancer.choose(request)) {
            return call.instance();
        } catch (NoInstanceException e) {
            throw new CommandFailure(ExitCode.NOT_FOUND, e.getMessage(), e);
        }
    }

    /** An IPv6 address stands in brackets before a port. */
    private static String address(ServiceInstance instance) {
        if (instance.address().codePoints().anyMatch(c -> Character.isISOControl(c) || Character.isWhitespace(c))) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "instance '" + instance.id()
                            + "' has registered an address with spaces or control characters, which is not"
                            + " printed; --output json shows it");
        }
        boolean isIpv6 = instance.address().contains(":") && !instance.address().startsWith("[");
        return (isIpv6 ? "[" + instance.address() + "]" : instance.address()) + ":" + instance.port();
    }
}
