using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Seats;
using Xunit;
using Outcome = Akka.Consensus.Core.Seats.Outcome;

namespace Akka.Consensus.Core.Tests.Seats;

public sealed class SeatSearchSpec
{
    private static readonly SeatSettings Settings = new(TimeSpan.FromSeconds(20), 0.01);

    private readonly SeatSearch _search = new(Settings);
    private readonly Database _production = new();

    private string[] Answered => [.. _search.Answered.Select(seat => seat.Address)];

    [Fact]
    public void A_search_should_find_a_holder_once_that_has_answered_and_leave_it_its_seat()
    {
        var holder = _production.Start("production");

        Search(_production);
        Assert.Empty(Answered);
        _production.Poll(holder);
        Search(_production);

        Assert.Equal(["production"], Answered);
        Assert.Equal((SeatPhase.Held, 0), (holder.Phase, holder.View.Table.Seats[0].ChallengedIn));
    }

    [Fact]
    public void A_search_in_a_copy_should_not_find_the_holders_of_the_original()
    {
        _production.Start("production");
        var staging = new Database { Content = _production.Content };

        Search(staging);
        Search(staging);

        Assert.Equal("production", Assert.Single(_search.Listed).Address);
        Assert.Empty(Answered);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    public void A_search_should_begin_again_if_its_database_is_refreshed_from_another(int laterRows)
    {
        var (staging, holder) = (new Database(), _production.Start("production"));
        staging.Start("crashed");
        Search(staging);
        for (var i = 0; i < laterRows; i++)
        {
            holder.Node = holder.Node with { IsStopping = !holder.Node.IsStopping };
            _production.Poll(holder);
        }

        staging.Content = _production.Content;
        Search(staging);
        Search(staging);

        Assert.Equal("production", Assert.Single(_search.Listed).Address);
        Assert.Empty(Answered);
    }

    [Fact]
    public void A_search_should_write_nothing_without_a_group_or_during_a_restore()
    {
        var (empty, restoring) = (new Database(), _production);
        restoring.Start("production");
        var before = restoring.Content;
        restoring.HasIndex = false;

        Search(empty);
        Search(restoring);

        Assert.Equal((DatabaseContent.Empty, before), (empty.Content, restoring.Content));
    }

    private void Search(Database database)
    {
        for (var step = 0; step < 2; step++)
            database.Execute(_search.Step(new Outcome()));
    }

    private sealed class Database
    {
        private TimeSpan _now;

        public DatabaseContent Content { get; set; } = DatabaseContent.Empty;

        public bool HasIndex { get; set; } = true;

        public SeatHolder Start(string address)
        {
            var holder = SeatHolder.Create(address.Length | 1, Settings);
            holder.Node = NodeStatus.Starting with { Address = address };
            while (holder.View.Table.Seats is not [{ Address: not "" }])
                Poll(holder);
            return holder;
        }

        public void Poll(SeatHolder holder)
        {
            _now += Settings.PollInterval;
            Execute(holder.Step());
        }

        public void Execute(IEnumerable<Statement> procedure)
        {
            foreach (var statement in Subprocedure.Expand(procedure))
            {
                (statement.SentAt, statement.AnsweredAt, Content) = (_now, _now, Content.After(statement)!);
                statement.Failure = statement is RequireIndex && !HasIndex ? "The index is missing." : null;
                Content.Answer(statement);
            }
        }
    }
}
