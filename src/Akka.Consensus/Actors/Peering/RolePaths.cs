using Akka.Consensus.Core;

namespace Akka.Consensus.Actors.Peering;

/// <summary>The actor paths at which other processes reach a voter. Released nodes and clients depend on them.</summary>
internal static class RolePaths
{
    /// <summary>Stands for a voter's <see cref="ClientGateway"/> where a role is expected. A voter has no role of that kind.</summary>
    public const Role Gateway = Role.Client;

    /// <summary>The path of a role's <see cref="Inlet"/>, without the node's address.</summary>
    public static string PathOf(string group, Role role) => $"/system/consensus/{group}/{NameOf(role)}/{RoleActor.Name}";

    /// <summary>The path of the inlet of the <see cref="ClientGateway"/>, without the node's address.</summary>
    public static string GatewayOf(string group) => $"/system/consensus/{group}/{ClientGateway.Name}";

    /// <summary>The path of a second inlet of the gateway, for clients that do not know the name of the group.</summary>
    public const string AnyGateway = "/system/consensus/" + AnyGatewayName;

    /// <summary>The name of that inlet. Only a group with another name than the default has it.</summary>
    public const string AnyGatewayName = "any-group-gateway";

    /// <summary>The name of the supervisor of a role's actor.</summary>
    public static string NameOf(Role role) => role switch
    {
        Role.Acceptor => "acceptor",
        Role.Proposer => "proposer",
        Role.Learner => "learner",
        Role.RegisterAcceptor => "register-acceptor",
        Role.RegisterProposer => "register-proposer",
        Role.RegisterLearner => "register-learner",
        Role.CommitAcceptor => "commit-acceptor",
        Role.Coordinator => "coordinator",
        _ => throw new ArgumentOutOfRangeException(nameof(role)),
    };
}
