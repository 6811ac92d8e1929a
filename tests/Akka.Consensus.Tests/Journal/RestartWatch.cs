using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>Records the role failures in an ActorSystem, with or without a restart. On a healthy disk there should be none.</summary>
internal sealed class RestartWatch(ActorSystem system)
{
    private readonly IEnumerable<string> _failures = new Recorder<Error>().Listen(system)
        .Where(e => e.LogClass == typeof(RoleActor) || e.LogClass == typeof(Group)).Select(e => $"{e}");

    /// <summary>Whether the test injects faults that make roles fail.</summary>
    public bool AreExpected { get; set; }

    /// <summary>Waits for the first error of a role, which is expected.</summary>
    public async Task<string> ExpectAsync()
    {
        AreExpected = true;
        await UntilAsync(_failures.Any);
        return _failures.First();
    }

    /// <summary>Fails if a role has failed.</summary>
    public void AssertNone()
    {
        if (!AreExpected)
            Assert.False(_failures.Any(), string.Join("\n", _failures));
    }
}
