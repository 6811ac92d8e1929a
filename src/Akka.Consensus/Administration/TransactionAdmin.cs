using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Administration;

/// <summary>What the members and the participants know of a transaction.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Report">The participants' answers, and the decision if any member knows it.</param>
/// <param name="Holders">The members on which the transaction is in progress.</param>
/// <param name="Unreachable">The members that have not responded.</param>
internal sealed record TransactionFindings(TransactionId Id, TransactionReport Report, IReadOnlyList<NodeId> Holders,
    IReadOnlyList<NodeId> Unreachable);

/// <summary>Lets an operator end a transaction that cannot end by itself.</summary>
internal sealed class TransactionAdmin(ActorSystem system, TimeSpan timeout)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly OperatorClient _client = new(Requests.Get(system), timeout);

    /// <summary>Asks all members, until all participants have answered them or the time is up.</summary>
    /// <exception cref="OperationRefusedException">The transaction is unknown, or its own nodes can still decide it.</exception>
    public async Task<TransactionFindings> InspectAsync(TransactionId id, CancellationToken cancellation)
    {
        var members = (await _client.ListAsync(cancellation).ConfigureAwait(false)).Membership.Members.Select(m => m.Id).ToList();
        IReply?[] replies;

        // The members may know the transaction only from the next inquiry of a participant.
        for (var end = Clock.Now + timeout; ; await Task.Delay(PollInterval, cancellation).ConfigureAwait(false))
        {
            replies = await Task.WhenAll(members.Select(node => InspectAsync(node, id, cancellation))).ConfigureAwait(false);
            if (Clock.Now >= end || !replies.All(reply => reply is TransactionReport { Decision: null, Participants: [] }))
                break;
        }

        var reports = replies.OfType<TransactionReport>().ToList();
        var fullest = reports.MaxBy(report => (report.Participants.Count, -Silent(report), report.Decision is not null));
        if (fullest is null or { Decision: null, Participants: [] })
        {
            throw new OperationRefusedException(replies.OfType<RequestRefused>().FirstOrDefault()?.Reason
                ?? $"No member knows a transaction '{id}'. See the ids in `akka-consensus transactions`.");
        }

        // A caller may have used the id again, with another outcome. An outcome from old stored data has no serial number.
        reports.RemoveAll(report => report.Serial != fullest.Serial && report.Serial.Value != 0);
        var decision = fullest.Decision ?? reports.Find(report => report.Decision is not null)?.Decision;
        var holders = members.Where((_, i) => replies[i] is TransactionReport { Participants.Count: > 0 } held && reports.Contains(held))
            .ToList();
        return new TransactionFindings(id, fullest with { Decision = decision }, holders, [.. members.Where((_, i) => replies[i] is null)]);
    }

    /// <summary>Has the members store and deliver a decision, or abandon the participants that do not respond.</summary>
    /// <exception cref="OperationRefusedException">The action contradicts a decision, or might and is not forced.</exception>
    public async Task ResolveAsync(TransactionFindings found, Resolution action, bool isForced, CancellationToken cancellation)
    {
        if (found.Report.FindRefusal(action, isForced) is { } refusal)
            throw new OperationRefusedException(refusal);
        if (found.Report.Decision is null)
        {
            if (!isForced && found.Unreachable is [var node, ..])
                throw new OperationRefusedException($"{node} does not respond, and may know the decision. Start it, or add --force.");

            // Two operators must not give different members different decisions.
            var register = $"akka.consensus/resolved/{found.Report.Serial.Coordinator}/{found.Report.Serial.Value}";
            var first = await ConsensusRegister.Get(system).DecideAsync(register, $"{action}", cancellation).ConfigureAwait(false);
            if (first != $"{action}")
                throw new OperationRefusedException($"An earlier command has chosen '{first}' for this transaction. Repeat that command.");
        }

        foreach (var holder in found.Holders)
            await AskAsync(holder, found.Id, action, isForced || found.Report.Decision is not null, cancellation).ConfigureAwait(false);
    }

    private static int Silent(TransactionReport report) => report.Participants.Count(p => p.Knowledge == Knowledge.NoResponse);

    /// <returns>Null if the member does not respond.</returns>
    private async Task<IReply?> InspectAsync(NodeId node, TransactionId id, CancellationToken cancellation)
    {
        try
        {
            for (var end = Clock.Now + timeout; ; await Task.Delay(PollInterval, cancellation).ConfigureAwait(false))
            {
                var report = await AskAsync(node, id, Resolution.Show, isForced: false, cancellation).ConfigureAwait(false);
                if (Silent(report) == 0 || Clock.Now >= end)
                    return report;
            }
        }
        catch (OperationRefusedException refused)
        {
            return new RequestRefused(0, refused.Message);
        }
        catch (ConsensusUnavailableException)
        {
            return null;
        }
    }

    private async Task<TransactionReport> AskAsync(NodeId node, TransactionId id, Resolution action, bool isForced,
        CancellationToken cancellation)
    {
        var report = await SendAsync([]).ConfigureAwait(false);
        if (report.UnknownNodes is [])
            return report;

        // A node is a member before any transaction names it. So if a quorum read that begins after the report lacks the node, it was
        // removed, or belongs to a former group. An earlier read could have missed a new voter.
        var membership = (await _client.ListAsync(cancellation).ConfigureAwait(false)).Membership;
        report = await SendAsync([.. report.UnknownNodes.Where(unknown => membership.Find(unknown) is null)]).ConfigureAwait(false);
        return report.UnknownNodes is [] ? report : throw new OperationRefusedException(
            $"The transaction can still be decided by new members that {node} does not know yet. Try again when {node} has caught up.");

        Task<TransactionReport> SendAsync(NodeId[] lost) => _client.AskAsync<TransactionReport>(
            new RoleAddress(Role.Coordinator, node.Value),
            (client, number) => new ResolveTransaction(client, number, node, id, action) { IsForced = isForced, LostNodes = lost },
            cancellation);
    }
}
