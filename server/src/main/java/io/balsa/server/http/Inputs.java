package io.balsa.server.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What requests of one kind may have: the parameters of their address, and the fields of the JSON object in their body. All else is refused,
 * since a misspelled limit or condition must not go unnoticed. Immutable.
 *
 * @param fields empty if such a request has no body
 */
public record Inputs(List<Parameter> parameters, List<String> fields) {
    /** No parameter, and no body. */
    public static final Inputs NONE = new Inputs(List.of(), List.of());

    /**
     * A parameter of the address.
     *
     * @param mayBeEmpty whether an empty text means something, such as the beginning of all names
     */
    public record Parameter(String name, boolean isRequired, boolean mayBeEmpty) {}

    public Inputs {
        parameters = List.copyOf(parameters);
        fields = List.copyOf(fields);
    }

    /** Requests that need these parameters. */
    public static Inputs of(String... required) {
        return NONE.with(true, false, required);
    }

    /** They may have these parameters too. */
    public Inputs optional(String... names) {
        return with(false, false, names);
    }

    /** They may have these parameters too, also with an empty text. */
    public Inputs optionalOrEmpty(String... names) {
        return with(false, true, names);
    }

    private Inputs with(boolean isRequired, boolean mayBeEmpty, String... names) {
        List<Parameter> all = new ArrayList<>(parameters);
        for (String name : names) {
            all.add(new Parameter(name, isRequired, mayBeEmpty));
        }
        return new Inputs(all, fields);
    }

    /** They may have these fields in the body. */
    public Inputs withBody(String... names) {
        return new Inputs(parameters, List.of(names));
    }

    private Optional<Parameter> find(String name) {
        return parameters.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    /** Whether the requests may have a parameter. */
    boolean has(String parameter) {
        return find(parameter).isPresent();
    }

    /**
     * Checks the parameters of a request.
     *
     * @return their values by their names
     * @throws ApiException if one is unknown, missing or empty, or comes twice
     */
    Map<String, String> check(List<Map.Entry<String, String>> given) {
        Map<String, String> values = new LinkedHashMap<>();
        for (Map.Entry<String, String> each : given) {
            String name = each.getKey();
            // Libraries such as jQuery add it to get past caches, and it can't be a misspelt parameter.
            if (name.equals("_")) {
                continue;
            }
            Parameter parameter = find(name).orElseThrow(() -> unknown(name));
            if (values.putIfAbsent(name, each.getValue()) != null) {
                throw ApiException.invalid("the parameter '" + name + "' comes twice in the address");
            }
            if (each.getValue().isEmpty() && !parameter.mayBeEmpty()) {
                throw ApiException.invalid("the parameter '" + name + "' is empty"
                        + (parameter.isRequired() ? "" : "; give it a value, or leave it out"));
            }
        }
        for (Parameter parameter : parameters) {
            if (parameter.isRequired() && !values.containsKey(parameter.name())) {
                throw ApiException.invalid("the parameter '" + parameter.name() + "' is missing: add ?"
                        + parameter.name() + "=… to the address");
            }
        }
        return values;
    }

    private ApiException unknown(String name) {
        if (fields.contains(name)) {
            return ApiException.invalid(
                    "'" + name + "' is no parameter of the address; send it in the JSON object of the" + " body: {\""
                            + name + "\":…}");
        }
        return ApiException.invalid("there is no parameter '" + name + "' here; "
                + (parameters.isEmpty()
                        ? "this address has none"
                        : "the parameters are "
                                + String.join(
                                        ", ",
                                        parameters.stream().map(Parameter::name).toList())));
    }
}
