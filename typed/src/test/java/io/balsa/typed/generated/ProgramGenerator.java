package io.balsa.typed.generated;

import io.balsa.typed.generated.TypeGenerator.Field;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the source of a whole program from a shape: it fills the holes, and puts the parts somewhere in a state. */
final class ProgramGenerator {
    private static final Pattern CHANGE = Pattern.compile("\\[\\[(.*?)\\|(.*?)]](?!])", Pattern.DOTALL);

    /**
     * Where a state keeps its parts.
     *
     * @param parts an expression that lists them
     * @param growth a statement that adds a part if there is none
     */
    private record Place(String field, String parts, String growth) {}

    private static final List<Place> PLACES = List.of(
            new Place("final Part part = new Part();", "List.of(part)", ""),
            new Place("Part part;", "part == null ? List.of() : List.of(part)", "if (part == null) part = new Part();"),
            new Place(
                    "final List<Part> list = new ArrayList<>();", "list", "if (list.size() < 2) list.add(new Part());"),
            new Place(
                    "Map<Integer, Part> map = new HashMap<>();",
                    "new TreeMap<>(map).values()",
                    "map.putIfAbsent(d.below(2), new Part());"),
            new Place(
                    "record Box(Part part) {} Optional<Box> box = Optional.empty();",
                    "box.isEmpty() ? List.of() : List.of(box.get().part())",
                    "if (box.isEmpty()) box = Optional.of(new Box(new Part()));"));

    private static final String PROGRAM =
            """
            import com.google.protobuf.ByteString;
            import io.balsa.typed.*;
            import io.balsa.typed.generated.*;
            import java.math.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;

            final class Part {
            #BODY}
            final class State implements GeneratedState {
                #PLACE
                final List<Part> received = new ArrayList<>();
                Collection<Part> parts() { return #PARTS; }
                public void step(Dice d) {
                    #GROWTH
                    for (Part it : parts()) it.step(d);
                }
                public boolean isValid() {
                    for (Part it : parts()) if (!it.isValid()) return false;
                    for (Part it : received) if (!it.isValid()) return false;
                    return true;
                }
                public Part part() { return parts().iterator().next(); }
                public Object send() { return new Send(part()); }
                public List<?> received() { return received; }
            }
            record Send(Part part) implements Command<State, Part> {
                public Part apply(State state) { state.received.add(part); return part; }
            }
            """;

    private final SplittableRandom random;

    ProgramGenerator(long seed) {
        random = new SplittableRandom(seed);
    }

    /** The source of each build of a shape, the old one first. */
    List<String> sourcesOf(Shape shape) {
        TypeGenerator types =
                new TypeGenerator(random, shape.hasTwoBuilds() && shape.body().contains("#FIELDS"));
        String body = shape.body();
        if (body.contains("#FIELDS")) {
            body = body.replace("#FIELDS", randomFields(types));
        }
        if (body.contains("#T")) {
            body = fill(body, "#T", "#t", types.any(1));
        }
        if (body.contains("#K")) {
            body = fill(body, "#K", "#k", types.comparable(1));
        }
        if (!body.contains("isValid")) {
            body += "boolean isValid() { return true; }\n";
        }
        Place place = PLACES.get(random.nextInt(PLACES.size()));
        String source = PROGRAM.replace("#BODY", body.indent(4))
                        .replace("#PLACE", place.field())
                        .replace("#PARTS", place.parts())
                        .replace("#GROWTH", place.growth())
                + types.source();
        return shape.hasTwoBuilds()
                ? List.of(
                        CHANGE.matcher(source).replaceAll("$1"),
                        CHANGE.matcher(source).replaceAll("$2"))
                : List.of(source);
    }

    private static String fill(String body, String typeHole, String valueHole, TypeGenerator.Type type) {
        return body.replace(typeHole, type.name()).replace(valueHole, type.value());
    }

    private String randomFields(TypeGenerator types) {
        List<Field> fields = Stream.generate(() -> types.field(3)).limit(5).toList();
        return fields.stream().map(it -> it.declaration() + "\n").collect(Collectors.joining())
                + fields.stream()
                        .map(it -> "    if (!d.oneIn(4)) " + it.change() + "\n")
                        .collect(Collectors.joining("", "void step(Dice d) {\n    Part it = this;\n", "}"));
    }
}
