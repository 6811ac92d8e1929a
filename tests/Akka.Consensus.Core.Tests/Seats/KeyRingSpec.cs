using Akka.Consensus.Core.Seats;
using Xunit;

namespace Akka.Consensus.Core.Tests.Seats;

public sealed class KeyRingSpec
{
    private const int Seeds = 60;

    private readonly Dictionary<long, byte[]> _rows = [];
    private TimeSpan _now;
    private int _rings;

    [Fact]
    public void Only_the_keys_of_processes_that_write_should_be_trusted_and_no_outage_should_end_one() =>
        Assert.Empty(Violations((key, random, isClient) => new KeyRing(key, random, isClient, KeyRingRun.Settings)));

    [Theory]
    [InlineData("trusts its first read", "not written during the life")]
    [InlineData("accepts a standby's list", "not written during the life")]
    [InlineData("counts an outage", "the key of a running process has ended")]
    [InlineData("never ages", "after its lifetime")]
    public void The_simulation_should_catch_a_ring_that(string flaw, string violation) => Assert.Contains(
        Violations((key, random, isClient) => new Mutant(key, random, isClient, flaw)),
        found => found.Contains(violation, StringComparison.Ordinal));

    [Fact]
    public void Two_processes_should_trust_each_other_without_waiting_for_a_regular_renewal()
    {
        var (old, newcomer) = (Started("old"), Started("new"));

        var shownAt = _now;
        while (_now - shownAt < TimeSpan.FromMilliseconds(200) && (newcomer.Judge("old", shownAt), old.Judge("new", shownAt))
            != (KeyVerdict.Trusted, KeyVerdict.Trusted))
            Pass(TimeSpan.FromMilliseconds(10), newcomer, old);

        Assert.True(newcomer.Trusts("old") && old.Trusts("new"));
    }

    [Fact]
    public void A_process_should_renew_its_entry_for_a_newcomer_whose_first_read_came_after_its_last_renewal()
    {
        var old = Started("old");
        KeyRing? newcomer = null;
        Execute(old, afterWrite: () => newcomer = Started("new"));

        Assert.Equal(KeyVerdict.Trusted, old.Judge("new", _now));
        Pass(TimeSpan.FromMilliseconds(100), old);
        Execute(newcomer!);

        Assert.True(newcomer!.Trusts("old"));
    }

    [Fact]
    public void A_newcomer_with_a_slow_first_read_should_still_get_a_renewal_but_only_one()
    {
        var (old, newcomer) = (Started("old"), NewRing("new"));
        Execute(newcomer, afterWrite: () =>
        {
            Execute(old);
            Pass(KeyRing.LongestGap, old);
        });

        old.Judge("new", _now);
        Assert.Equal(1, Pass(TimeSpan.FromMilliseconds(100), old));
        Execute(newcomer);
        Execute(old);
        old.Judge("new", _now);

        Assert.True(newcomer.Trusts("old"));
        Assert.Equal(0, Pass(KeyRing.LongestGap, old));
    }

    [Fact]
    public void A_peer_should_not_choose_how_long_its_key_outlasts_its_last_write()
    {
        var (ring, limit) = (Started("own"), KeyRingRun.Settings.LongestKeyLifetime);
        var patient = new SeatSettings(TimeSpan.FromDays(1), 0.01);
        Execute(new KeyRing("revoked", random: 0, isClient: true, patient));
        Execute(ring);
        Assert.True(ring.Trusts("revoked") && patient.KeyRenewInterval <= limit / 6);

        for (var end = _now + limit; _now < end;)
            Pass(KeyRingRun.Settings.KeyRenewInterval, ring);

        Assert.False(ring.Trusts("revoked"));
    }

    [Fact]
    public void Strangers_should_cause_one_statement_a_second()
    {
        var (ring, statements) = (Started("own"), 0);

        for (var end = _now + TimeSpan.FromMinutes(1); _now < end; statements += Pass(TimeSpan.FromMilliseconds(10), ring))
            Assert.NotEqual(KeyVerdict.Trusted, ring.Judge($"stranger at {_now}", _now));

        Assert.InRange(statements, 60, 66);
    }

    [Fact]
    public void A_key_should_be_unknown_only_after_a_read_that_began_after_it_was_shown()
    {
        var (ring, shownAt) = (Started("own"), _now);

        Assert.Equal(KeyVerdict.Open, ring.Judge("stranger", shownAt));
        Pass(KeyRing.LongestGap, ring);

        Assert.Equal(KeyVerdict.Unknown, ring.Judge("stranger", shownAt));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Processes_that_crash_early_should_not_fill_the_table(bool areClients)
    {
        for (var i = 0; i < KeyRing.MaxEntries; i++)
        {
            var renew = (RenewKey)NewRing($"crashed-{i}", areClients).Refresh().First();
            _rows[renew.Entry.Number] = renew.Entry.Content;
        }

        for (var i = 0; i < 3; i++)
            Execute(NewRing($"late-{i}", areClients));

        Assert.Equal(KeyRing.MaxEntries, _rows.Count);
    }

    [Fact]
    public void A_row_that_is_no_entry_should_be_deleted()
    {
        (_rows[7], _rows[8]) = ([], [0xff, 0xff]);

        var ring = Started("own");

        Assert.Single(_rows);
        Assert.False(ring.Trusts(""));
    }

    private static IEnumerable<string> Violations(Func<string, long, bool, KeyRing> create) => Enumerable.Range(1, Seeds)
        .Select(seed => new KeyRingRun(seed, create).Run() is { } found ? $"Seed {seed}: {found}" : null).OfType<string>();

    private KeyRing NewRing(string key, bool isClient = false) => new(key, (long)++_rings << 32, isClient, KeyRingRun.Settings);

    private KeyRing Started(string key)
    {
        var ring = NewRing(key);
        Execute(ring);
        return ring;
    }

    /// <returns>How many refreshes were due after that time.</returns>
    private int Pass(TimeSpan time, params KeyRing[] rings)
    {
        _now += time;
        var due = Array.FindAll(rings, ring => ring.DueAt <= _now);
        Array.ForEach(due, ring => Execute(ring));
        return due.Length;
    }

    private void Execute(KeyRing ring, Action? afterWrite = null)
    {
        foreach (var statement in ring.Refresh())
        {
            (statement.SentAt, statement.AnsweredAt) = (_now, _now);
            if (statement is not RenewKey renew)
            {
                ((DeleteKeys)statement).Numbers.ToList().ForEach(number => _rows.Remove(number));
                continue;
            }

            _rows.Remove(renew.Entry.Number - 1);
            _rows[renew.Entry.Number] = renew.Entry.Content;
            afterWrite?.Invoke();
            renew.Rows = [.. _rows.Select(row => new Row(KeyRing.Stream, row.Key, row.Value))];
        }
    }

    private sealed class Mutant(string key, long random, bool isClient, string flaw) : KeyRing(key, random, isClient, KeyRingRun.Settings)
    {
        protected override bool IsNewEntryRecent => flaw == "trusts its first read" || base.IsNewEntryRecent;

        protected override bool IsCurrent(RenewKey renew) => flaw == "accepts a standby's list" || base.IsCurrent(renew);

        protected override TimeSpan AgeOver(TimeSpan elapsed) =>
            flaw == "counts an outage" ? elapsed : flaw == "never ages" ? TimeSpan.Zero : base.AgeOver(elapsed);
    }
}
