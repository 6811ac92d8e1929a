using Akka.Consensus.Simulation.Exploration.Engine;

namespace Akka.Consensus.Simulation.Exploration.Specs;

/// <summary>
/// Sequence Paxos with one change of voters: a1, a2 and a3 vote until a stop-sign is chosen, then a2, a3 and a4. Each ballot may add a
/// value of its own; those of the first configuration may add the stop-sign. Phase 1 is one step, and a log has at most three entries.
/// </summary>
/// <remarks>A log is a decimal number whose digits are its entries: 193 is the value of ballot 1, the stop-sign, and that of 3.</remarks>
internal class StopSignSpec : ISpec
{
    private const int Acceptors = 4;
    private const int Ballots = 4;
    private const int StopSign = 9;
    private const int Logs = 1000;

    private static readonly string[] Actions = ["a ballot begins", "a ballot adds an entry", "a log is accepted", "the seal is learned"];

    private readonly (Field Promised, Field Accepted, Field Log, Field IsSealed)[] _acceptors;
    private readonly Dictionary<int, (Field IsBegun, Field Adopted, Field Log, Field[] Votes)> _ballots;

    public StopSignSpec()
    {
        var layout = new Layout();
        _acceptors = [.. Enumerable.Range(0, Acceptors)
            .Select(_ => (layout.Add(Ballots + 1), layout.Add(Ballots + 1), layout.Add(Logs), layout.Add(2)))];
        _ballots = Enumerable.Range(1, Ballots).ToDictionary(ballot => ballot,
            _ => (layout.Add(2), layout.Add(Logs), layout.Add(Logs), _acceptors.Select(_ => layout.Add(Logs)).ToArray()));
        Words = layout.Words;
    }

    public int Words { get; }

    public void Begin(Span<ulong> state)
    {
        // The initial state is all 0: nothing is promised, accepted or begun.
    }

    public void Next(ReadOnlySpan<ulong> state, Steps steps)
    {
        foreach (var (ballot, fields) in _ballots)
        {
            if (fields.IsBegun.Has(state))
                Lead(state, steps, ballot);
            else
                Prepare(state, steps, ballot);
        }
    }

    public string? Violation(ReadOnlySpan<ulong> state)
    {
        var longest = 0;
        foreach (var ballot in _ballots.Keys)
        {
            var chosen = ChosenIn(state, ballot);
            if (!IsPrefix(Math.Min(chosen, longest), Math.Max(chosen, longest)))
                return $"R1: the logs {longest} and {chosen} are both chosen";
            longest = Math.Max(chosen, longest);
        }

        return null;
    }

    public string NameOf(int step) => Actions[step];

    public string Describe(ReadOnlySpan<ulong> state)
    {
        var parts = new List<string>();
        foreach (var (promised, accepted, log, isSealed) in _acceptors)
        {
            parts.Add($"a{parts.Count + 1} promised {promised.Get(state)}, accepted {log.Get(state)} in {accepted.Get(state)}"
                + (isSealed.Has(state) ? ", sealed" : ""));
        }

        return string.Join("; ", parts);
    }

    /// <summary>R2: whether a ballot of the first configuration may add to a log.</summary>
    protected virtual bool MayContinue(int log) => log % 10 != StopSign;

    /// <summary>R3: whether an acceptor takes part in a ballot of the first or the second configuration.</summary>
    protected virtual bool Votes(bool hasSealedLog, bool isSecond) => hasSealedLog == isSecond;

    private static bool IsSecond(int ballot) => ballot > Ballots / 2;

    private static int FirstVoterOf(int ballot) => IsSecond(ballot) ? 1 : 0;

    private static bool IsPrefix(int part, int log) => log == part || (log > part && IsPrefix(part, log / 10));

    private bool Answers(ReadOnlySpan<ulong> state, int acceptor, int ballot) =>
        _acceptors[acceptor].Promised.Get(state) <= ballot && Votes(_acceptors[acceptor].IsSealed.Has(state), IsSecond(ballot));

    /// <summary>The votes of a ballot are prefixes of one log, so the middle one of three is what a majority has.</summary>
    private int ChosenIn(ReadOnlySpan<ulong> state, int ballot)
    {
        var votes = _ballots[ballot].Votes.AsSpan(FirstVoterOf(ballot));
        Span<int> logs = [votes[0].Get(state), votes[1].Get(state), votes[2].Get(state)];
        logs.Sort();
        return logs[1];
    }

    private void Prepare(ReadOnlySpan<ulong> state, Steps steps, int ballot)
    {
        for (var i = 0; i < 3; i++)
        {
            int[] quorum = [FirstVoterOf(ballot) + i, FirstVoterOf(ballot) + (i + 1) % 3];
            if (!Answers(state, quorum[0], ballot) || !Answers(state, quorum[1], ballot))
                continue;
            var next = steps.Add(0, state);
            var ahead = 0;
            foreach (var (promised, accepted, log, _) in quorum.Select(a => _acceptors[a]))
            {
                promised.Set(next, ballot);
                ahead = Math.Max(ahead, accepted.Get(state) * Logs + log.Get(state));
            }

            _ballots[ballot].IsBegun.Set(next, 1);
            _ballots[ballot].Adopted.Set(next, ahead % Logs);
            _ballots[ballot].Log.Set(next, ahead % Logs);
        }
    }

    private void Lead(ReadOnlySpan<ulong> state, Steps steps, int ballot)
    {
        var fields = _ballots[ballot];
        var log = fields.Log.Get(state);
        if (log < Logs / 10 && (IsSecond(ballot) || MayContinue(log)))
        {
            if (log % 10 != ballot)
                fields.Log.Set(steps.Add(1, state), log * 10 + ballot);
            if (!IsSecond(ballot))
                fields.Log.Set(steps.Add(1, state), log * 10 + StopSign);
        }

        for (var part = log; part > 0 && part >= fields.Adopted.Get(state); part /= 10)
            Accept(state, steps, ballot, part);
        if (!IsSecond(ballot) && ChosenIn(state, ballot) is var chosen && chosen % 10 == StopSign)
            Learn(state, steps, chosen);
    }

    private void Accept(ReadOnlySpan<ulong> state, Steps steps, int ballot, int log)
    {
        for (var acceptor = FirstVoterOf(ballot); acceptor < FirstVoterOf(ballot) + 3; acceptor++)
        {
            var vote = _ballots[ballot].Votes[acceptor];
            if (!Answers(state, acceptor, ballot) || vote.Get(state) >= log)
                continue;
            var next = steps.Add(2, state);
            vote.Set(next, log);
            _acceptors[acceptor].Promised.Set(next, ballot);
            _acceptors[acceptor].Accepted.Set(next, ballot);
            _acceptors[acceptor].Log.Set(next, log);
        }
    }

    private void Learn(ReadOnlySpan<ulong> state, Steps steps, int sealedLog)
    {
        foreach (var (_, _, log, isSealed) in _acceptors)
        {
            if (isSealed.Has(state))
                continue;
            var next = steps.Add(3, state);
            isSealed.Set(next, 1);
            log.Set(next, sealedLog);
        }
    }
}
