namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>Shows the progress of a run.</summary>
internal interface IDemoView
{
    /// <summary>Shows the board until the run is over, and then its last state.</summary>
    Task ShowAsync(DemoBoard board, CancellationToken over);
}

/// <summary>The view for <c>--json</c>: shows nothing, since only the verdict is printed.</summary>
internal sealed class NoView : IDemoView
{
    public Task ShowAsync(DemoBoard board, CancellationToken over) => Task.CompletedTask;
}
