namespace Akka.Consensus.Seats.Database;

/// <summary>Statements that travel to the database together, in one round trip.</summary>
/// <param name="Text">The statements, separated by semicolons.</param>
/// <param name="Parameters">Their named parameters.</param>
internal sealed record Sql(string Text, params (string Name, object Value)[] Parameters)
{
    /// <summary>The timeout of most statements, whatever the application has set.</summary>
    public const int UsualSeconds = 10;

    /// <summary>Whether it is sent so often that it is worth preparing. Only a few texts are.</summary>
    public bool IsFrequent { get; init; }

    /// <summary>When the driver cancels it.</summary>
    public int Seconds { get; init; } = UsualSeconds;

    /// <inheritdoc cref="Core.Seats.WriteStatement.Deadline"/>
    public TimeSpan Deadline { get; init; } = TimeSpan.MaxValue;

    public Sql Then(Sql next) => this with { Text = $"{Text}; {next.Text}", Parameters = [.. Parameters, .. next.Parameters] };
}

/// <summary>New rows of the journal table, as one array for each column.</summary>
internal sealed record EventRows(string[] Writers, string[] Ids, long[] Numbers, byte[][] Payloads, int[] Serializers, string[] Manifests)
{
    /// <summary>Those that the table has.</summary>
    public Array[] ColumnsOf(JournalNames table) =>
        table.Writer is null ? [Ids, Numbers, Payloads, Serializers, Manifests] : [Ids, Numbers, Payloads, Serializers, Manifests, Writers];
}
