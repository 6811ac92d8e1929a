using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Cli.Lab.Demo.Transfer;

/// <summary>The parameters of a run of <c>demo transfer</c>.</summary>
/// <param name="Protocol">The commit protocol.</param>
/// <param name="Transfers">The minimum number of transfers.</param>
/// <param name="Kills">The number of coordinators to kill, and of participants.</param>
/// <param name="Clerks">The number of concurrent clients.</param>
/// <param name="Postgres">The connection string of a PostgreSQL database with a further bank; null for none.</param>
internal sealed record TransferPlan(CommitProtocol Protocol, int Transfers, int Kills, int Clerks, string? Postgres);

/// <summary>A transfer that was ordered, and its outcome as the clerk knows it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Outcome">The teller's answer; unknown if there was none.</param>
internal sealed record Ordered(string Id, string Outcome);
