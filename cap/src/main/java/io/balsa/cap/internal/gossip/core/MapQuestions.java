package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.internal.gossip.core.MapMessage.KeyState;
import io.balsa.raft.core.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Questions to the other members that wait for answers: about one key, or about all that they have seen. */
final class MapQuestions {
    private record Question(Optional<String> key, Map<NodeId, KeyState> answers) {}

    private final Map<Long, Question> open = new HashMap<>();
    private long last;

    long begin(Optional<String> key) {
        open.put(++last, new Question(key, new HashMap<>()));
        return last;
    }

    /** The key that a question is about. */
    Optional<String> keyOf(long request) {
        Question question = open.get(request);
        return question == null ? Optional.empty() : question.key();
    }

    /** Whether a question waits for all that the others have seen. */
    boolean isOfAll(long request) {
        Question question = open.get(request);
        return question != null && question.key().isEmpty();
    }

    /** The responses to a question so far. */
    Collection<KeyState> responses(long request) {
        Question question = open.get(request);
        return question == null ? List.of() : question.answers().values();
    }

    void answered(NodeId by, KeyState response) {
        Question question = open.get(response.request());
        if (question != null) {
            question.answers().put(by, response);
        }
    }

    /** The members whose answers are in this copy. */
    Set<NodeId> taken(long request, VersionVector seen) {
        Question question = open.get(request);
        Set<NodeId> taken = new TreeSet<>();
        if (question != null) {
            question.answers().forEach((node, theirs) -> {
                if (question.key().isPresent() || seen.containsAll(theirs.seen())) {
                    taken.add(node);
                }
            });
        }
        return taken;
    }

    void end(long request) {
        open.remove(request);
    }
}
