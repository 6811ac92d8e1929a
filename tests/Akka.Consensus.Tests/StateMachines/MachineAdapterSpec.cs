using System.Collections.Immutable;
using System.Text;
using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>What surrounds each call of an application's state machine.</summary>
public sealed class MachineAdapterSpec : TestBed
{
    private const long Fatal = 7;

    private static readonly Guid Build = new(1, 0, 0, new byte[8]);

    private string MarkFile => Path.Combine(Folder, "mark");

    [Fact(DisplayName = "An immutable state should be serialized only when it is saved, as it was when it was captured")]
    public void An_immutable_state_should_be_saved_later()
    {
        var serializer = new Counting();
        var machine = new MachineAdapter(new Appender(serializer), mark: null);
        machine.Apply("1"u8.ToArray());

        var save = machine.Freeze();
        machine.Apply("2"u8.ToArray());

        Assert.Equal(0, serializer.States);
        Assert.Equal("[1]", Encoding.UTF8.GetString(save().Bytes.ToArray()));
    }

    [Fact(DisplayName = "A state that is changed in place should be saved as it was when it was captured")]
    public void A_mutable_state_should_be_saved_at_once()
    {
        var machine = new MachineAdapter(new InPlace(), mark: null);
        machine.Apply("1"u8.ToArray());

        var save = machine.Freeze();
        machine.Apply("2"u8.ToArray());

        Assert.Equal("""{"Numbers":[1]}""", Encoding.UTF8.GetString(save().Bytes.ToArray()));
    }

    [Fact]
    public void A_saved_state_should_not_change_when_the_state_machine_reuses_its_buffer()
    {
        var machine = new MachineAdapter(new OneBuffer(), mark: null);
        var saved = machine.Freeze()();

        machine.Apply(new byte[] { 1 });

        Assert.Equal([0], saved.Bytes.ToArray());
    }

    [Theory(DisplayName = "A time with an offset should mean what it means in the time zone that the log names")]
    [InlineData("", "Asia/Tokyo", "Tokyo Standard Time", """{"Item1":21,"Item2":"2026-01-01T21:00:00+09:00"}""")]
    [InlineData("xx-unknown", "America/New_York", "Eastern Standard Time", """{"Item1":7,"Item2":"2026-01-01T07:00:00-05:00"}""")]
    public void A_time_should_be_read_in_the_zone_of_the_log(string culture, string zone, string zoneOnWindows, string expected)
    {
        // Windows knows IANA's names only through ICU, which the tests do not use.
        var locale = $"{culture};{(OperatingSystem.IsWindows() ? zoneOnWindows : zone)}";
        var machine = new MachineAdapter(new Hours(), mark: null);

        var answer = machine.Within(new CallContext(MachineTerms.None with { Locale = locale }),
            () => machine.Apply("\"2026-01-01T14:00:00+02:00\""u8.ToArray()));

        Assert.Equal(expected, Encoding.UTF8.GetString(answer.Span));
    }

    [Fact(DisplayName = "A command should be named after one end of the process, refused after two, and tried again by a new build")]
    public void A_command_that_ends_the_process_should_be_given_up()
    {
        Assert.Null(Crash(Fatal));
        Assert.Equal(Fatal, Crash(Fatal));

        using (var third = CrashMark.Open(MarkFile, Build))
        {
            third.Begin(6);
            third.End(6, isCompleted: true);
            Assert.Throws<CrashedBeforeException>(() => third.Begin(Fatal));
        }

        using (var fourth = CrashMark.Open(MarkFile, Build))
            Assert.Throws<CrashedBeforeException>(() => fourth.Begin(Fatal));
        using var mended = CrashMark.Open(MarkFile, Guid.Empty);
        mended.Begin(Fatal);
    }

    [Fact(DisplayName = "A query that has ended the process twice should be refused, and another one answered")]
    public void A_query_that_ends_the_process_should_be_given_up()
    {
        Crash(CrashMark.Of("1"u8));
        Crash(CrashMark.Of("1"u8));
        using var mark = CrashMark.Open(MarkFile, Build);
        var machine = new MachineAdapter(new InPlace(), mark);

        Assert.False(machine.Query("2"u8.ToArray()).IsEmpty);
        Assert.Throws<CrashedBeforeException>(() => machine.Query("1"u8.ToArray()));
    }

    [Fact(DisplayName = "Kills during different commands, and an orderly end during one, should blame no command")]
    public void Innocent_commands_should_not_be_given_up()
    {
        Crash(6);
        Crash(Fatal);
        using (var orderly = CrashMark.Open(MarkFile, Build))
            orderly.Begin(Fatal);

        using var next = CrashMark.Open(MarkFile, Build);
        next.Begin(Fatal);

        Assert.Null(next.Found);
    }

    [Fact(DisplayName = "A state machine that is created after the end of its node should leave the data directory alone")]
    public async Task A_late_machine_should_create_no_mark()
    {
        var voter = new Journal.SoleVoter(Folder);
        await voter.LockOnceAsync();
        await voter.DisposeAsync();

        CrashMark.Open(voter.System, Folder, "late", Build)?.Dispose();

        Assert.Empty(Directory.GetFiles(Folder, "applying-*"));
    }

    /// <summary>Leaves the file as a process does that ends during a command.</summary>
    /// <returns>What that process found at its start.</returns>
    private long? Crash(long command)
    {
        var mark = CrashMark.Open(MarkFile, Build);
        mark.Begin(command);
        var left = ReadOpenFile(MarkFile);
        mark.Dispose();
        File.WriteAllBytes(MarkFile, left);
        return mark.Found;
    }

    private sealed class Counting : IStateMachineSerializer
    {
        public int States { get; private set; }

        public ReadOnlyMemory<byte> Write<T>(T value)
        {
            States += value is ImmutableList<int> ? 1 : 0;
            return StateMachineJson.Instance.Write(value);
        }

        public T Read<T>(ReadOnlyMemory<byte> bytes) => StateMachineJson.Instance.Read<T>(bytes);
    }

    private sealed class Appender(IStateMachineSerializer serializer) : ReplicatedStateMachine<ImmutableList<int>, int, int>([], serializer)
    {
        protected override (ImmutableList<int>, int) Apply(ImmutableList<int> state, int command) => (state.Add(command), command);
    }

    private sealed record Holder(List<int> Numbers);

    private sealed class InPlace() : ReplicatedStateMachine<Holder, int, int>(new Holder([]))
    {
        protected override (Holder, int) Apply(Holder state, int command)
        {
            state.Numbers.Add(command);
            return (state, command);
        }
    }

    private sealed class Hours() : ReplicatedStateMachine<int, DateTime, (int, DateTime)>(0)
    {
        protected override (int, (int, DateTime)) Apply(int state, DateTime command) => (command.Hour, (command.Hour, command));
    }

    private sealed class OneBuffer : IReplicatedStateMachine, IFreezableStateMachine
    {
        private readonly byte[] _buffer = [0];

        public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
        {
            Restore(command);
            return command;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _buffer;

        public ReadOnlyMemory<byte> Save() => _buffer;

        public void Restore(ReadOnlyMemory<byte> saved) => saved.CopyTo(_buffer);

        public Func<ReadOnlyMemory<byte>> Freeze() => Save;
    }
}
