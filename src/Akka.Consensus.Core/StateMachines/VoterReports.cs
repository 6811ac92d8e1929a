namespace Akka.Consensus.Core.StateMachines;

/// <summary>The recent reports about one state machine, and what follows from their digests.</summary>
/// <param name="Own">This node's report.</param>
/// <param name="OfVoters">The reports of the voters, including this node's if it is one.</param>
/// <param name="Voters">The number of voters.</param>
internal sealed record VoterReports(MachineReport Own, IReadOnlyList<MachineReport> OfVoters, int Voters)
{
    /// <summary>The reports of all members. A learner is compared with the voters, but its digest is no vote.</summary>
    public IReadOnlyList<MachineReport> OfMembers { get; init; } = OfVoters;

    /// <summary>Whether this node lacks the locale, and a voter that has it has the same digest.</summary>
    public bool IsConfirmed => Own.LacksLocale && WithLocale(Own).Exists(r => r.Digest == Own.Digest);

    /// <summary>Whether every voter has reported, and each report meets a condition.</summary>
    public bool All(Func<MachineReport, bool> condition) => OfVoters.Count == Voters && OfVoters.All(condition);

    /// <summary>A report whose digest a majority of the voters has; null if there is none.</summary>
    public MachineReport? FindMajority() => OfVoters.FirstOrDefault(r => r.Digest is not null && IsVote(r)
        && Comparable(r).Count(other => other.Digest == r.Digest && IsVote(other)) > Voters / 2);

    /// <summary>Whether this node's state is running, disputed or differing; null if the reports do not tell.</summary>
    public StateMachineCondition? Judge()
    {
        if (Own.Digest is not { } digest)
            return null;
        var comparable = Comparable(Own).ToList();
        if (IsOverruled(Own))
            return StateMachineCondition.Differs;
        if (comparable.Count == Voters && comparable.TrueForAll(r => r.Digest == digest || IsOverruled(r)))
            return StateMachineCondition.Running;
        if (FindMajority() is { } majority && comparable.Contains(majority))
            return majority.Digest == digest ? StateMachineCondition.Running : StateMachineCondition.Differs;
        if (Own.IsSuspect || comparable.Count < 2)
            return null;
        return comparable.Exists(r => r.Digest != digest && IsVote(r)) ? StateMachineCondition.Disputed : StateMachineCondition.Running;
    }

    private bool IsVote(MachineReport report) => !report.IsSuspect && !IsOverruled(report);

    /// <summary>Hosts that lack the locale all make the same mistake, so even a majority of them yields to one voter that has it.</summary>
    private bool IsOverruled(MachineReport report) =>
        report.LacksLocale && WithLocale(report) is [_, ..] others && others.TrueForAll(r => r.Digest != report.Digest);

    private List<MachineReport> WithLocale(MachineReport report) => [.. Comparable(report).Where(r => !r.LacksLocale && !r.IsSuspect)];

    // Code of another version may save the same state in another form.
    private IEnumerable<MachineReport> Comparable(MachineReport report) =>
        OfVoters.Where(r => r.Digest is not null && r.Checked == report.Checked && r.Version == report.Version);
}
