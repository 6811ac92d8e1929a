using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Seats;
using Xunit;
using Outcome = Akka.Consensus.Core.Seats.Outcome;

namespace Akka.Consensus.Core.Tests.Seats;

public sealed class DeploymentsSpec
{
    private readonly List<SeatHolder> _running = [];
    private DatabaseContent _content = DatabaseContent.Empty;
    private TimeSpan _now;
    private long _processes;

    [Fact]
    public void A_thousand_deployments_should_leave_as_many_seats_and_streams_as_ten()
    {
        var voter = Start();
        var membership = Membership.First(round: 1, [new Member(voter.Seat!.Id, MemberRole.Voter, LogIndex.Zero, Journal: 1)]);
        var sizes = new List<(int Seats, int Streams)>();
        for (var deployment = 0; deployment < 1000; deployment++)
        {
            // The group removes the surplus learner of each deployment before the next one.
            var surge = Start();
            Stop(surge);
            Stop(voter);
            voter = Start();
            membership = membership.Retire([surge.Seat!.Id]) with { Revision = membership.Revision + 1 };
            voter.Node = new NodeStatus("address", membership) { Leads = true };
            Execute(voter.Step());

            Assert.Equal(deployment, surge.Seat.Generation);
            Assert.InRange(_content[SeatTable.Stream].Rows.Count, 1, 2 * SeatView.KeptRows);
            sizes.Add((voter.View.Table.Seats.Length, _content.Streams.Count));
        }

        Assert.Equal([(2, 3), (2, 3)], [sizes[9], sizes[^1]]);
        Assert.InRange(voter.View.Table.ToRow().Length, 1, 200);
    }

    private SeatHolder Start()
    {
        var holder = SeatHolder.Create(++_processes, new SeatSettings(TimeSpan.FromSeconds(90), 0.01));
        _running.Add(holder);
        for (var steps = 0; steps < 5 && holder.Phase != SeatPhase.Held; steps++, _now += TimeSpan.FromSeconds(1))
            _running.ForEach(process => Execute(process.Step()));
        Assert.Equal(SeatPhase.Held, holder.Phase);
        var stream = holder.Seat!.Prefix + "log";
        var row = new RowBatch(stream, Math.Max(_content[stream].Highest, holder.Seat.RowBase) + 1, [[1]]);
        Execute(new SeatJournal(holder, new CommitTimes()).Write([row], new Outcome()));
        return holder;
    }

    private void Stop(SeatHolder holder)
    {
        _running.Remove(holder);
        Execute(holder.Release(default, new Outcome()));
    }

    private void Execute(IEnumerable<Statement> procedure)
    {
        foreach (var statement in Subprocedure.Expand(procedure))
        {
            (statement.SentAt, statement.AnsweredAt, _content) = (_now, _now, _content.After(statement)!);
            _content.Answer(statement);
        }
    }
}
