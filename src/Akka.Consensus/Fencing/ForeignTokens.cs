namespace Akka.Consensus.Fencing;

/// <summary>A client's latest finding that a guard has another group's token. Thread-safe.</summary>
internal sealed class ForeignTokens(Func<TimeSpan> now)
{
    // The client does not see a write succeed, so a finding expires. Work that stays refused renews it at each attempt.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private volatile Finding? _latest;

    /// <summary>What the health check reports; null for nothing.</summary>
    public string? Problem => _latest is { } latest && now() - latest.At < Retention ? latest.Text : null;

    public void Report(string text) => _latest = new Finding(text, now());

    private sealed record Finding(string Text, TimeSpan At);
}
