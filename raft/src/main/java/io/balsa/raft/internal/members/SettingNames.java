package io.balsa.raft.internal.members;

/** What each entry point calls the settings that messages about membership name. */
public enum SettingNames {
    JAVA("the member list", "followMemberList()", "restoreLostMembers()", "join()"),
    SERVER("the nodes list", "cluster.follow_node_list", "cluster.restore_lost_nodes", "cluster.join"),
    SPRING("balsa.nodes", "balsa.follow-node-list", "balsa.restore-lost-nodes", "balsa.join");

    final String list;
    final String follow;
    final String restore;
    final String join;

    SettingNames(String list, String follow, String restore, String join) {
        this.list = list;
        this.follow = follow;
        this.restore = restore;
        this.join = join;
    }
}
