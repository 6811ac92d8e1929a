using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Transactions.Runtime;
using Xunit;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The tokens of a group with seats exceed those of every earlier group (rule 8).</summary>
[Trait("Tier", "gate")]
public sealed class SeatTokensSpec : SeatBed
{
    [Fact]
    public async Task A_new_group_should_have_higher_tokens_than_an_earlier_one_on_a_disk()
    {
        long earlier;
        await using (var voter = new SoleVoter(Path.Combine(Folder, "disk")))
        {
            await using var held = await ReplicatedLocks.Get(voter.System).Get("a").AcquireAsync(Patience);
            earlier = held.Token.Value;
        }

        var replica = await StartAsync();

        Assert.InRange(await replica.TokenAsync(), earlier + 1, long.MaxValue);
    }

    [Fact]
    public async Task A_borrowed_seat_that_leads_should_raise_the_tokens()
    {
        var all = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => StartAsync(faults: new StatementFaults())));
        await Task.WhenAll(all.Select(replica => replica.UntilVotersAsync(3)));
        await UntilAsync(() => all[0].Keeper.Read(holder => holder.View.Table) is { Voters.Length: 3, Former: [] });
        Array.ForEach(all, replica => replica.Keeper.Lose(new JournalException("The test ends this hold.")));
        await Task.WhenAll(all.Select(replica => replica.DisposeAsync().AsTask()));
        var floor = BeginEpoch.FloorAt(DateTime.UtcNow - DateTime.UnixEpoch);
        var appended = new ConcurrentQueue<Appended>();
        Faults.Observer = statement =>
        {
            if (statement is not InsertRows { Batch: var batch } || !batch.Stream.EndsWith("/default-acceptor", StringComparison.Ordinal))
                return;
            var events = batch.Rows.Select(row => MessageCodec.ReadEvent(Proto.Row.Parser.ParseFrom(row).Event.ToByteArray()));
            events.OfType<Appended>().ToList().ForEach(appended.Enqueue);
        };

        // The replica's own node keeps declining the leadership, which leaves it to the node on a borrowed seat.
        var last = await StartAsync();
        await last.UntilVotersAsync(3);
        var ofBorrowed = appended.Where(row => row.Ballot.Node.Value != last.Id).SelectMany(row => row.Entries);
        await UntilAsync(async () =>
        {
            await last.System.ActorSelection("/system/consensus").Ask<LeadershipHandedOver>(HandOverLeadership.Instance, Patience);
            return ofBorrowed.Any();
        });

        Assert.Contains(ofBorrowed, entry => entry is RaiseTokens raise && raise.Floor >= floor);
    }
}
