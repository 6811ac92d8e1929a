using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>What a restarted node knows about the commands that it has completed.</summary>
public sealed class CompletedCommandsSpec : TestBed
{
    private static readonly Guid Boot = new(1, 0, 0, new byte[8]);

    [Theory]
    [InlineData(null, 9)]
    [InlineData(typeof(InvalidOperationException), 9)]
    [InlineData(typeof(InsufficientMemoryException), 5)]
    public void A_command_should_count_as_completed_unless_its_process_has_failed(Type? thrown, long expected)
    {
        Apply(Boot, enrolledAt: new LogIndex(5), thrown);

        Assert.Equal(expected, CompletedAtMost(Boot));
    }

    [Fact]
    public void Nothing_should_be_known_without_an_enrollment()
    {
        Apply(Boot, enrolledAt: null);

        Assert.Null(CompletedAtMost(Boot));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(0, 0)]
    public void Nothing_should_be_known_if_the_host_may_have_lost_power(int before, int after)
    {
        Apply(new Guid(before, 0, 0, new byte[8]), enrolledAt: new LogIndex(5));

        Assert.Null(CompletedAtMost(new Guid(after, 0, 0, new byte[8])));
    }

    private void Apply(Guid boot, LogIndex? enrolledAt, Type? thrown = null)
    {
        using var mark = Open(boot);
        var context = new CallContext(MachineTerms.None, new LogIndex(9)) { EnrolledAt = enrolledAt };
        var failure = Record.Exception(() => new MachineAdapter(new Counter(), mark)
            .Within(context, () => thrown is null ? 0 : throw (Exception)Activator.CreateInstance(thrown)!));
        Assert.Equal(thrown, failure?.GetType());
    }

    private long? CompletedAtMost(Guid boot)
    {
        using var mark = Open(boot);
        return new MachineAdapter(new Counter(), mark).CompletedAtMost?.Value;
    }

    private CrashMark Open(Guid boot) => CrashMark.Open(Path.Combine(Folder, "mark"), build: Guid.Empty, boot);
}
