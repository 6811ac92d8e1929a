using System.Globalization;
using Akka.Consensus.Security;
using Spectre.Console;

namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>A view for a terminal: one screen that is updated in place.</summary>
internal sealed class ScreenView : IDemoView
{
    private const int EventsShown = 12;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private DemoSnapshot? _last;

    public Task ShowAsync(DemoBoard board, CancellationToken over) =>
#pragma warning disable RS0030 // the one place that may: all text goes through Shown
        AnsiConsole.Live(Draw(board.Look())).StartAsync(async screen =>
        {
            while (!over.IsCancellationRequested)
            {
                await Task.Delay(Pause, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                screen.UpdateTarget(Draw(board.Look()));
            }
        });
#pragma warning restore RS0030

    private Rows Draw(DemoSnapshot now)
    {
        var drawn = new Rows(NodesTable(now), LocksTable(now), Events(now));
        _last = now;
        return drawn;
    }

    private static Table NodesTable(DemoSnapshot now)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("node", "address", "process", "state");
        foreach (var node in now.Nodes)
        {
            table.AddRow(
                Shown(node.Node.Id),
                Shown(node.Node.Address.ToString()),
                new Markup(node.Pid == 0 ? "" : node.Pid.ToString(CultureInfo.InvariantCulture)),
                StateOf(node, now.Leader));
        }

        return table;
    }

    private static Markup StateOf(NodeView node, string? leader) => node switch
    {
        { State: "killed" } => new Markup("[red]killed[/]"),
        _ when node.Node.Id == leader => new Markup("[green]leads[/]"),
        _ => Shown(node.State),
    };

    private Table LocksTable(DemoSnapshot now)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("lock", "owner", "token", "grants", "grants/s");
        foreach (var (index, held) in now.Locks.Index())
        {
            var rate = _last is { } last ? (held.Grants - last.Locks[index].Grants) / (now.At - last.At).TotalSeconds : 0;
            table.AddRow(
                Shown(held.Name),
                held.Owner is { } owner ? Shown(owner) : new Markup("[grey]free[/]"),
                Shown(held.Token.ToString(CultureInfo.InvariantCulture)),
                Shown(held.Grants.ToString(CultureInfo.InvariantCulture)),
                Shown(rate.ToString("0", CultureInfo.InvariantCulture)));
        }

        return table;
    }

    private static Rows Events(DemoSnapshot now) => new(now.Events.TakeLast(EventsShown).Select(happened =>
        new Markup(string.Create(CultureInfo.InvariantCulture,
            $"[grey]{happened.At.TotalSeconds,5:0.0} s[/]  {Printable.Text(happened.Text).EscapeMarkup()}"))));

    private static Markup Shown(string text) => new(Printable.Text(text).EscapeMarkup());
}
