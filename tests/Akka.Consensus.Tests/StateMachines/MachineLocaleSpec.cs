using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Akka.Configuration;
using Akka.Consensus.Core.StateMachines;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>The log names a locale that this host lacks. The tests run without ICU.</summary>
[SuppressMessage("Globalization", "CA1304:Specify CultureInfo", Justification = "The state machines must use the current culture.")]
[SuppressMessage("Globalization", "CA1305:Specify IFormatProvider", Justification = "The state machines must use the current culture.")]
[SuppressMessage("Globalization", "CA1311:Specify a culture", Justification = "The state machines must use the current culture.")]
public sealed class MachineLocaleSpec
{
    private const string German = "DE-DE;UTC";
    private const string WithIcu = "invariant (linguistic);UTC";
    private const string OnMars = ";Mars/Olympus_Mons";

    [Theory]
    [InlineData(German, "lacks the culture de-DE. Install ICU")]
    [InlineData(WithIcu, "lacks the sort order of ICU. Install ICU")]
    [InlineData(OnMars, "lacks the time zone Mars/Olympus_Mons. Install the time zone database")]
    [InlineData("de-DE;Mars/Olympus_Mons", "lacks the culture de-DE and the time zone Mars/Olympus_Mons. Install ICU")]
    public void The_problem_should_name_what_is_missing_and_the_remedy(string locale, string words)
    {
        var problem = Register(() => new Counter()).Single().FindLocaleProblem(locale);

        Assert.Contains(words, problem, StringComparison.Ordinal);
        Assert.Matches($"'machine'.*{nameof(ICultureIndependentStateMachine)}", problem);
    }

    [Fact]
    public void A_host_should_lack_nothing_of_its_own_locale_of_utc_or_of_an_unknown_sort_order()
    {
        string[] locales = [RecordedLocale.OfProcess, "", ";UTC", ";Etc/UTC", ";Etc/Zulu", ";Local"];

        Assert.All(locales, locale => Assert.Null(Register(() => new Counter()).Single().FindLocaleProblem(locale)));
        Assert.StartsWith("invariant (ordinal);", RecordedLocale.OfProcess, StringComparison.Ordinal);
    }

    [Fact]
    public void A_map_and_a_state_machine_that_declares_it_should_need_no_locale()
    {
        var both = Register(() => new Independent(), "akka.consensus.maps.m.strategy = paxos");

        Assert.Equal([null, null], both.Select(machine => machine.FindLocaleProblem("de-DE;Mars/Olympus_Mons")));
    }

    [Theory]
    [InlineData(German, "parse", true)]
    [InlineData(German, "format", true)]
    [InlineData(German, "date", true)]
    [InlineData(German, "upper", false)]
    [InlineData("tr-TR;UTC", "upper", true)]
    [InlineData("en-US;UTC", "parse", false)]
    [InlineData("en-US;UTC", "sort", true)]
    [InlineData(German, "sort", true)]
    [InlineData(German, "nothing", false)]
    [InlineData(WithIcu, "sort", true)]
    [InlineData(WithIcu, "parse", false)]
    [InlineData(OnMars, "local time", true)]
    [InlineData(OnMars, "sort", false)]
    [InlineData(";UTC", "local time", false)]
    public void A_saved_state_should_say_whether_the_missing_part_was_used(string locale, string command, bool isUsed) =>
        Assert.Equal(isUsed, ApplyAndSave(() => new Clerk(), locale, $"\"{command}\"").UsesSubstituteLocale);

    [Fact]
    public void A_culture_that_is_not_found_by_its_name_should_count_as_a_use()
    {
        var machine = new MachineAdapter(new Clerk(), mark: null);
        var context = new CallContext(MachineTerms.None with { Locale = WithIcu });

        Assert.Throws<CultureNotFoundException>(() => machine.Within(context, () => CultureInfo.GetCultureInfo("de-DE")));

        Assert.True(machine.Within(context, machine.Freeze)().UsesSubstituteLocale);
    }

    [Fact]
    public void A_culture_without_data_that_an_earlier_release_has_recorded_should_fit_a_process_with_the_same_culture()
    {
        var (before, find) = (CultureInfo.CurrentCulture, Register(() => new Counter()).Single().FindLocaleProblem);
        CultureInfo.CurrentCulture = new WithoutData();
        try
        {
            Assert.Equal((true, false), (find("fr-CH;UTC") is null, find("FR-CH;UTC") is null));
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }

    [Fact]
    public void The_counter_of_the_manual_should_use_no_locale() =>
        Assert.False(ApplyAndSave(() => new Samples.Counter(), "de-DE;Mars/Olympus_Mons", "-5").UsesSubstituteLocale);

    private static IReadOnlyList<RegisteredStateMachine> Register(Func<IReplicatedStateMachine> create, string hocon = "") =>
        StateMachineSetup.RegisteredBy(ConfigurationFactory.ParseString(hocon).WithFallback(Consensus.DefaultConfig()),
            new StateMachineSetup(new Dictionary<string, Func<IReplicatedStateMachine>> { ["machine"] = create }), (_, _) => null);

    private static SavedState ApplyAndSave(Func<IReplicatedStateMachine> create, string locale, string command)
    {
        var (machine, context) = (new MachineAdapter(create(), mark: null), new CallContext(MachineTerms.None with { Locale = locale }));
        machine.Within(context, () => machine.Apply(Encoding.UTF8.GetBytes(command)));
        return machine.Within(context, machine.Freeze)();
    }

    /// <summary>What .NET creates if PredefinedCulturesOnly is off. That cannot be changed in a running process.</summary>
    private sealed class WithoutData() : CultureInfo("")
    {
        public override string Name => "fr-CH";
    }

    private sealed class Independent() : ReplicatedStateMachine<int, int, int>(0), ICultureIndependentStateMachine
    {
        protected override (int, int) Apply(int state, int command) => (command, state);
    }

    private sealed class Clerk() : ReplicatedStateMachine<ImmutableDictionary<string, int>, string, object>([])
    {
        protected override (ImmutableDictionary<string, int>, object) Apply(ImmutableDictionary<string, int> state, string command) =>
            (state.Add(command, -1), command switch
            {
                "parse" => decimal.Parse("1,50"),
                "format" => $"{1.5}",
                "date" => DateTime.UnixEpoch.ToString(),
                "upper" => command.ToUpper(),
                "sort" => new SortedSet<string> { "anna", "Bob" },
                "local time" => DateTime.UnixEpoch.ToLocalTime(),
                _ => $"{command.Length}",
            });
    }
}
