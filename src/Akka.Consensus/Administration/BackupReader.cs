using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Administration;

/// <summary>Reads the state of a running group.</summary>
internal static class BackupReader
{
    /// <summary>Takes a backup of a running group. It reads from followers, unless no majority answers without the leader.</summary>
    public static async Task<Backup> TakeAsync(OperatorClient client, Action<string> progress, CancellationToken cancellation)
    {
        var answer = await client.ListAsync(cancellation).ConfigureAwait(false);
        var (_, membership, leader, committed, members) = answer;
        var sources = members.Where(m => membership.IsVoter(m.Id)).OrderByDescending(m => (m.IsHeard, m.Id != leader, m.Reached))
            .Take(membership.ToQuorum().Phase1).Select(m => m.Id).ToList();
        var snapshot = await FetchSnapshotAsync(client, sources, committed, progress, cancellation).ConfigureAwait(false);

        // As in phase 1: if a value is chosen, the highest vote of any majority has it.
        progress($"Reading the registers from {string.Join(", ", sources)}.");
        var highest = new Core.SinglePaxos.AcceptorState();
        foreach (var source in sources)
            await CopyVotesAsync(client, source, membership.Configuration, highest, cancellation).ConfigureAwait(false);
        return new Backup(MembershipCodec.Read(new StateReader(snapshot.State.Head)) ?? membership, snapshot,
            [.. highest.Instances.Select(i => new Proposal(i, highest.AcceptedIn(i)!.Value.Value))])
        {
            OmittedMaps = answer.Maps.Names,
        };
    }

    /// <summary>A voter that lacks a state machine, or differs, has no state to give, so the next one is asked.</summary>
    private static async Task<Snapshot> FetchSnapshotAsync(OperatorClient client, List<NodeId> sources, LogIndex atLeast,
        Action<string> progress, CancellationToken cancellation)
    {
        progress($"Reading the state from {sources[0]}.");
        try
        {
            return await FetchSnapshotAsync(client, sources[0], atLeast, cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is ConsensusUnavailableException or OperationRefusedException && sources.Count > 1)
        {
            return await FetchSnapshotAsync(client, sources[1..], atLeast, progress, cancellation).ConfigureAwait(false);
        }
    }

    private static async Task<Snapshot> FetchSnapshotAsync(OperatorClient client, NodeId source, LogIndex atLeast,
        CancellationToken cancellation)
    {
        var transfer = new SnapshotTransfer();
        while (true)
        {
            // The transfer's own requests are for a learner, and are not sent.
            var unsent = new Effects();
            transfer.FetchFrom(source, unsent);
            var piece = transfer.Next;
            var answer = await client.AskAsync<BackupChunk>(RoleAddress.Learner(source),
                (id, number) => new FetchBackup(id, number, source, atLeast, piece), cancellation).ConfigureAwait(false);
            if (transfer.Take(answer.Chunk, unsent) is { } snapshot)
                return snapshot;
        }
    }

    private static async Task CopyVotesAsync(OperatorClient client, NodeId source, long configuration,
        Core.SinglePaxos.AcceptorState highest, CancellationToken cancellation)
    {
        var page = new FetchVotes(configuration, After: "");
        while (await client.AskAsync<VotesListed>(new RoleAddress(Role.RegisterAcceptor, source.Value),
            (id, number) => new ListVotes(id, number, source, page), cancellation).ConfigureAwait(false) is { Votes: [.., var last] votes })
        {
            highest.Copy(votes, new Effects());
            page = page with { After = last.Instance.Name };
        }
    }
}
