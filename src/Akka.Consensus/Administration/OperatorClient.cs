using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Administration;

/// <summary>Sends an operator's requests, and turns refusals into exceptions. Thread-safe.</summary>
internal sealed class OperatorClient(RequestSender requests, TimeSpan timeout)
{
    private volatile string _leader = LockClient.AnyNode.Value;

    /// <summary>How long a request waits for its answer.</summary>
    public TimeSpan Timeout => timeout;

    /// <summary>Asks the leader who the members are.</summary>
    public Task<MembersAnswer> ListAsync(CancellationToken cancellation) =>
        AskLeaderAsync((client, number) => new ChangeMembers(client, number, MembershipChange.None), cancellation);

    /// <summary>Asks the node that led last. While it is silent, asks the others, which forward the request.</summary>
    public async Task<MembersAnswer> AskLeaderAsync(Func<ClientId, long, OperatorRequest> request, CancellationToken cancellation)
    {
        var answer = await AskLeaderAsync<MembersAnswer>(request, cancellation).ConfigureAwait(false);
        _leader = answer.Leader.Value;
        return answer;
    }

    /// <summary>Asks the leader to act on a state machine.</summary>
    public Task<MachineManaged> ManageAsync(ManageMachine request, CancellationToken cancellation) =>
        AskLeaderAsync<MachineManaged>((client, number) => request with { Client = client, Number = number }, cancellation);

    /// <summary>Asks a role of one node.</summary>
    public Task<T> AskAsync<T>(RoleAddress role, Func<ClientId, long, OperatorRequest> request, CancellationToken cancellation) =>
        AskAsync<T>([role], $"No node {role.Node}", request, cancellation);

    private Task<T> AskLeaderAsync<T>(Func<ClientId, long, OperatorRequest> request, CancellationToken cancellation) => AskAsync<T>(
        [new(Role.Proposer, _leader), RoleAddress.Proposer(LockClient.AnyNode)], "No leader with a quorum", request, cancellation);

    private async Task<T> AskAsync<T>(RoleAddress[] targets, string nobody, Func<ClientId, long, OperatorRequest> request,
        CancellationToken cancellation)
    {
        var secret = requests.Client.OperatorSecret;
        var reply = await requests.AskAsync(
            (client, number) => [.. targets.Select(to => new RequestTarget(to, request(client, number) with { Operator = secret }))],
            timeout, cancellation).ConfigureAwait(false);
        return reply switch
        {
            T answer => answer,
            RequestRefused refused => throw new OperationRefusedException(refused.Reason),
            Forbidden => throw new UnauthorizedAccessException(
                requests.Names.In($"This operation requires the operator secret. {AcceptedSecret.Remedy(secret)}")),
            _ => throw new ConsensusUnavailableException($"{nobody} responded within {Durations.Text(timeout)}. It is safe to retry."),
        };
    }
}
