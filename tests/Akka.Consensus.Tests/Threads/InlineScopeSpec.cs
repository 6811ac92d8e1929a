using Akka.Consensus.Threads;
using Akka.Dispatch;
using Xunit;

namespace Akka.Consensus.Tests.Threads;

public sealed class InlineScopeSpec : IInlineExecutor
{
    private readonly List<string> _done = [];

    [Fact]
    public void Work_should_run_in_order_when_the_outermost_scope_ends()
    {
        using (new InlineScope(Patience))
        {
            Add(() => Add(() => _done.Add("caused")));
            using (new InlineScope())
                Add(() => _done.Add("inner"));
            Assert.Empty(_done);
        }

        Assert.Equal(["inner", "caused"], _done);
        Assert.False(Add(() => { }));
    }

    [Fact]
    public void Work_that_never_ends_should_be_left_to_its_dispatcher()
    {
        void Again() => Add(Again);

        using (new InlineScope())
            Again();

        Assert.Equal(["handed off"], _done);
    }

    void IInlineExecutor.Run(IRunnable work) => work.Run();

    void IInlineExecutor.HandOff(IRunnable work) => _done.Add("handed off");

    private bool Add(Action work) => InlineScope.TryAdd(this, new ActionRunnable(work));
}
