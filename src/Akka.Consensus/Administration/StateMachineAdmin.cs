using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus;

/// <summary>
/// What an operator does about a state machine, or a map with the strategy <c>paxos</c>, that has a problem.
/// <see cref="Locks.GroupStatus.StateMachines"/> has their names and problems. Thread-safe.
/// </summary>
/// <remarks>
/// Every method throws <see cref="ArgumentException"/> for an invalid name, <see cref="UnauthorizedAccessException"/> if this process lacks
/// the group's operator secret, and <see cref="ConsensusUnavailableException"/> if no leader confirms the request within
/// <c>akka.consensus.client.request-timeout</c>. The outcome is unknown then, and it is safe to call again.
/// </remarks>
public sealed class StateMachineAdmin
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan UsualRepair = TimeSpan.FromMinutes(1);

    private readonly OperatorClient _client;
    private readonly SessionClient _session;

    internal StateMachineAdmin(ActorSystem system, TimeSpan? timeout)
    {
        var requests = Requests.Get(system);
        _client = new OperatorClient(requests, timeout ?? requests.Settings.RequestTimeout);
        _session = ((ReplicatedLocks)ReplicatedLocks.Get(system)).Client;
    }

    /// <summary>Gets it for the group that an ActorSystem belongs to, or has contact points of.</summary>
    public static StateMachineAdmin Get(ActorSystem system) => new(system, timeout: null);

    /// <summary>Lets a command that no member can apply count as failed, so that the state machine continues without it.</summary>
    /// <param name="name">The state machine.</param>
    /// <param name="index">The command's log index, which the problem names.</param>
    /// <param name="cancellationToken">Stops waiting. The command may still be skipped.</param>
    /// <exception cref="ArgumentOutOfRangeException">The index is not a log index.</exception>
    /// <exception cref="OperationRefusedException">
    /// No member is stuck at that command, or a client may have its result. The message says why, and what to do.
    /// </exception>
    public Task SkipAsync(string name, long index, CancellationToken cancellationToken = default) =>
        index > 0 && Command.IsInRange(index)
            ? ManageAsync(Request(name, MachineAction.Skip) with { Index = new LogIndex(index) }, cancellationToken)
            : throw new ArgumentOutOfRangeException(nameof(index), $"A log index must be from 1 to {Command.MaxNumber}.");

    /// <summary>Deletes the state permanently, on every node. The name is free again when no voter has it registered any more.</summary>
    /// <param name="name">The state machine.</param>
    /// <param name="cancellationToken">Stops waiting. The state may still be dropped.</param>
    /// <exception cref="OperationRefusedException">The group has no such state machine.</exception>
    public Task RetireAsync(string name, CancellationToken cancellationToken = default) =>
        ManageAsync(Request(name, MachineAction.Retire), cancellationToken);

    /// <summary>Replaces the state of every node that differs by that of one voter, and waits until the voters agree.</summary>
    /// <param name="name">The state machine.</param>
    /// <param name="source">The id of the member whose state is right; null for one of the majority.</param>
    /// <param name="timeout">How long to wait for the voters to agree; null for one minute.</param>
    /// <param name="cancellationToken">Stops waiting. A repair that has begun continues.</param>
    /// <returns>Whether every voter has reported the same state. If not, one may be down, or still be fetching the state.</returns>
    /// <exception cref="OperationRefusedException">No majority has the same state, or the source has not saved its state.</exception>
    public async Task<bool> RepairAsync(string name, string? source = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var limit = Durations.Wait(timeout ?? UsualRepair, nameof(timeout));
        var request = Request(name, MachineAction.Repair) with { Source = source is null ? null : MemberChange.IdOf(source) };
        await ManageAsync(request, cancellationToken).ConfigureAwait(false);
        var begun = Clock.Now;
        while (!(await _session.StatusAsync(_client.Timeout, cancellationToken).ConfigureAwait(false)).VotersAgreeOn(name))
        {
            if (Clock.Now - begun >= limit)
                return false;
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    private static ManageMachine Request(string name, MachineAction action)
    {
        ArgumentNullException.ThrowIfNull(name);
        return StateMachineLimits.IsName(name)
            ? new ManageMachine(default, 0, Random.Shared.NextInt64(1, Command.MaxNumber), name, action)
            : throw new ArgumentException(
                $"The name of a state machine must have 1 to {StateMachineLimits.MaxNameLength} characters of valid UTF-16.");
    }

    private async Task ManageAsync(ManageMachine request, CancellationToken cancellation)
    {
        TimeSpan? acceptedAt = null;
        while (!await IsDoneAsync(request, wasAccepted: acceptedAt is not null, cancellation).ConfigureAwait(false))
        {
            if (Clock.Now - (acceptedAt ??= Clock.Now) >= _client.Timeout)
            {
                throw new ConsensusUnavailableException(
                    $"The leader did not complete the request within {Durations.Text(_client.Timeout)}. It is safe to retry.");
            }

            await Task.Delay(PollInterval, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<bool> IsDoneAsync(ManageMachine request, bool wasAccepted, CancellationToken cancellation)
    {
        try
        {
            return (await _client.ManageAsync(request, cancellation).ConfigureAwait(false)).IsDone;
        }
        catch (OperationRefusedException) when (wasAccepted && request.Action == MachineAction.Retire)
        {
            // The leader forgets a retired state machine at once if no voter has it registered, and then refuses its name.
            var status = await _session.StatusAsync(_client.Timeout, cancellation).ConfigureAwait(false);
            return status.Machines.All(r => r.Name != request.Name || r.Condition == StateMachineCondition.Retired);
        }
    }
}
