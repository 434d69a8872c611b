package io.balsa.spring.internal.advice;

import io.balsa.raft.internal.base.logging.Log;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.common.LiteralExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ObjectUtils;

/** Makes the key of a lock from a text with expressions and the arguments of a call. Thread-safe. */
final class LockKey {
    private static final Log LOG = Log.of(LockKey.class);
    private static final Pattern VARIABLE = Pattern.compile("#(\\w+)[\\w.]*");
    /** A quoted string that is joined with a variable, even one whose name is misspelled or was not compiled in. */
    private static final Pattern CONCATENATION = Pattern.compile("'\\s*\\+\\s*#\\w|#\\w[\\w.]*\\s*\\+\\s*'");

    private static final SpelExpressionParser PARSER = new SpelExpressionParser();
    private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();

    private final Method method;
    private final BeanFactory beans;
    private final List<Expression> parts;
    private final boolean expands;

    private LockKey(Method method, BeanFactory beans, List<Expression> parts, boolean expands) {
        this.method = method;
        this.beans = beans;
        this.parts = parts;
        this.expands = expands;
    }

    /**
     * Reads a key such as {@code orders-#{#id}}.
     *
     * @param expands whether a collection or an array gives one key per element
     * @throws IllegalArgumentException if it is empty, is not a valid expression, names an unknown parameter, or has a
     *     variable outside the braces
     */
    static LockKey parse(String text, boolean expands, Method method, BeanFactory beans) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the key of the lock is empty");
        }
        Expression expression = PARSER.parseExpression(text, ParserContext.TEMPLATE_EXPRESSION);
        List<Expression> parts = expression instanceof CompositeStringExpression composite
                ? List.of(composite.getExpressions())
                : List.of(expression);
        Set<String> evaluated = new HashSet<>();
        for (Expression part : parts) {
            if (part instanceof SpelExpression spel) {
                collectParameters(spel.getAST(), method, evaluated);
            }
        }
        Set<String> unused = variables(method);
        unused.removeAll(evaluated);
        checkLiterals(text, parts, unused);
        return new LockKey(method, beans, parts, expands);
    }

    /**
     * Rejects a variable that stands alone in the literal text. A {@code #} after a word or an expression may be a
     * separator, as in {@code order#id}, so that only gets a warning.
     *
     * @param unused the variables that no expression of the key has
     */
    private static void checkLiterals(String text, List<Expression> parts, Set<String> unused) {
        for (int i = 0; i < parts.size(); i++) {
            if (!(parts.get(i) instanceof LiteralExpression part)) {
                continue;
            }
            String literal = part.getExpressionString();
            if (CONCATENATION.matcher(literal).find()) {
                throw literalVariable(text, parts, unused);
            }
            for (MatchResult found : VARIABLE.matcher(literal).results().toList()) {
                if (!isVariable(found, unused, text)) {
                    continue;
                }
                boolean maySeparate =
                        found.start() == 0 ? i > 0 : Character.isLetterOrDigit(literal.codePointBefore(found.start()));
                if (!maySeparate) {
                    throw literalVariable(text, parts, unused);
                }
                LOG.warn(
                        "{} in the lock's key \"{}\" is literal text; for the value of that parameter, write \"{}\"",
                        found.group(),
                        text,
                        corrected(text, parts, unused));
            }
        }
    }

    /** In a longer key, {@code #root} and {@code #this} are ordinary words unless a property follows. */
    private static boolean isVariable(MatchResult found, Set<String> unused, String text) {
        return unused.contains(found.group(1))
                && (!found.group().matches("#root|#this") || found.group().equals(text));
    }

    private static IllegalArgumentException literalVariable(String text, List<Expression> parts, Set<String> unused) {
        return new IllegalArgumentException("the variable in \"" + text
                + "\" is literal text, so the key would be the same for all its values; write \""
                + corrected(text, parts, unused) + "\"");
    }

    /** The text is either a whole expression, as for {@code @Cacheable}, or a template that lacks braces. */
    private static String corrected(String text, List<Expression> parts, Set<String> unused) {
        if (parts.size() == 1 && text.matches("#[\\w.\\[\\]]+|.*['+(].*")) {
            return "#{" + text + "}";
        }
        StringBuilder template = new StringBuilder();
        for (Expression part : parts) {
            String source = part.getExpressionString();
            template.append(
                    part instanceof LiteralExpression
                            ? VARIABLE.matcher(source)
                                    .replaceAll(found -> isVariable(found, unused, text) ? "#{$0}" : "$0")
                            : "#{" + source + "}");
        }
        return template.toString();
    }

    /** Refuses unknown names. Such a name is null in each call, so all calls would share one lock. */
    private static void collectParameters(SpelNode node, Method method, Set<String> names) {
        if (node instanceof VariableReference reference) {
            String name = reference.toStringAST().substring(1);
            if (!variables(method).contains(name)) {
                throw new IllegalArgumentException(
                        "#" + name + " is not a parameter; the parameters are " + parameters(method));
            }
            names.add(name);
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            collectParameters(node.getChild(i), method, names);
        }
    }

    private static Set<String> variables(Method method) {
        Set<String> variables = new HashSet<>(parameters(method));
        for (int i = 0; i < method.getParameterCount(); i++) {
            variables.add("p" + i);
            variables.add("a" + i);
        }
        variables.add("this");
        variables.add("root");
        return variables;
    }

    /** The names of the parameters, or their numbers if the class was compiled without {@code -parameters}. */
    private static List<String> parameters(Method method) {
        String[] names = NAMES.getParameterNames(method);
        if (names != null) {
            return List.of(names);
        }
        List<String> numbers = new ArrayList<>();
        for (int i = 0; i < method.getParameterCount(); i++) {
            numbers.add("p" + i);
        }
        return numbers;
    }

    /**
     * @throws IllegalArgumentException if the value of an expression is null, is a list that does not expand, or has
     *     another text in each process
     */
    List<String> of(Object target, Object[] arguments) {
        MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(target, method, arguments, NAMES);
        context.setBeanResolver(new BeanFactoryResolver(beans));
        List<String> keys = List.of("");
        for (Expression part : parts) {
            Object value = part instanceof LiteralExpression ? part.getValue() : part.getValue(context);
            List<String> texts = elements(part, value).stream()
                    .map(element -> text(part, element))
                    .toList();
            keys = keys.stream()
                    .flatMap(prefix -> texts.stream().map(prefix::concat))
                    .toList();
        }
        return keys;
    }

    private Collection<?> elements(Expression part, Object value) {
        if (expands && value instanceof Collection<?> collection) {
            return collection;
        }
        if (expands && ObjectUtils.isArray(value)) {
            return Arrays.asList(ObjectUtils.toObjectArray(value));
        }
        if (value instanceof List && isSameTextEverywhere(value)) {
            throw unusable(
                    part,
                    "is a list, and calls whose lists only overlap would run at the same time; lock each element with"
                            + " @BalsaLock(keys = ...), or write #{" + part.getExpressionString()
                            + ".toString()} for one key of the whole list");
        }
        return Collections.singletonList(value);
    }

    private String text(Expression part, Object value) {
        if (value == null) {
            throw unusable(part, "is null in this call");
        }
        if (!isSameTextEverywhere(value)) {
            throw unusable(
                    part,
                    "is a " + value.getClass().getSimpleName()
                            + ", whose text differs in each process; use a value of it, such as #{"
                            + part.getExpressionString() + ".id}"
                            + (value instanceof Collection || ObjectUtils.isArray(value)
                                    ? ", or lock each element with @BalsaLock(keys = ...)"
                                    : ""));
        }
        return value.toString();
    }

    private IllegalArgumentException unusable(Expression part, String why) {
        return new IllegalArgumentException(
                "the lock of " + method.getDeclaringClass().getSimpleName() + "." + method.getName() + " has no key: #{"
                        + part.getExpressionString() + "} " + why);
    }

    /** Whether all processes have the same text for equal values. Otherwise each would have a lock of its own. */
    private static boolean isSameTextEverywhere(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().allMatch(element -> element == null || isSameTextEverywhere(element));
        }
        // The order of sets and maps may differ.
        if (value instanceof Collection || value instanceof Map) {
            return false;
        }
        try {
            return value.getClass().getMethod("toString").getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("each class has toString", e);
        }
    }
}
