using System.Globalization;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;
using Microsoft.AspNetCore.Http;

namespace Akka.Consensus.WebConsole;

/// <summary>An action that still fits what the operator has seen.</summary>
/// <param name="Title">Its name, as on its button.</param>
/// <param name="Effects">What will happen.</param>
/// <param name="RunAsync">Carries it out in an operator's name, and says what has happened.</param>
internal sealed record Plan(string Title, IReadOnlyList<string> Effects, Func<string, Task<string>> RunAsync)
{
    /// <summary>Whether it stops the process that serves the console, which then cannot answer another request.</summary>
    public bool EndsConsole { get; init; }
}

/// <summary>The page that shows an action's effect.</summary>
internal sealed record Origin(string Title, string Url)
{
    public static Origin Overview { get; } = new("the overview", "./");

    public Html Button => Parts.Button($"Back to {Title}", Url);
}

/// <summary>What operators can do. The address of an action names what was shown: a token, a client, or the leader's ballot.</summary>
internal static class Actions
{
    public const string ReadOnly =
        "You have read-only access. Actions require the actionPolicy that the application passes to MapConsensusConsole.";

    /// <summary>Each throws <see cref="OperationRefusedException"/> if what was shown no longer holds.</summary>
    public static IReadOnlyList<(string Route, Func<ActorSystem, IQueryCollection, Task<Plan>> Plan)> All { get; } =
    [
        ("take-away", (system, query) => LockActions.ForceReleaseAsync(ReplicatedLocks.Get(system), Name(query), Text(query, "token"))),
        ("end-delay", (system, query) => LockActions.EndDelayAsync(ReplicatedLocks.Get(system), Name(query), Text(query, "token"))),
        ("end-session", (system, query) =>
            LockActions.EndSessionAsync(ReplicatedLocks.Get(system), Number(query, "session"), Text(query, "client"))),
        ("run-job", (system, query) => SchedulesPage.RunNowAsync(ReplicatedLocks.Get(system), Text(query, "name"))),
        ("transfer", (system, query) => NodeActions.TransferAsync(system, Text(query, "node"), Text(query, "ballot"))),
        ("drain", (system, query) => NodeActions.DrainAsync(system, Text(query, "node"), Text(query, "ballot"))),
        ("leave", (system, query) => NodeActions.RemoveAsync(system, Text(query, "member"), isGraceful: true)),
        ("down", (system, query) => NodeActions.RemoveAsync(system, Text(query, "member"), isGraceful: false)),
    ];

    /// <param name="route">That of an action.</param>
    /// <param name="name">Its parameter of that name.</param>
    public static Origin OriginOf(string route, string name) => route switch
    {
        "take-away" or "end-delay" when ResourceName.IsValid(name) => new("the lock", Parts.Url("lock", ("name", name))),
        "end-session" => new("the sessions", "sessions"),
        "run-job" => new("the schedules", "schedules"),
        "leave" or "down" => new("the Akka cluster", "cluster"),
        _ => Origin.Overview,
    };

    public static long Number(IQueryCollection query, string key, long? absent = null) =>
        long.TryParse(query[key], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && Command.IsInRange(number) ? number
            : absent is { } usual && !query.ContainsKey(key) ? usual
            : throw new BadHttpRequestException($"'{key}' must be the number of a session.");

    private static string Text(IQueryCollection query, string key) =>
        query[key].ToString() is [_, ..] text ? text : throw new BadHttpRequestException($"The URL lacks the parameter '{key}'.");

    private static string Name(IQueryCollection query) => Text(query, "name") is var name && ResourceName.IsValid(name)
        ? name
        : throw new BadHttpRequestException("The name of a lock must have 1 to 512 bytes.");
}
