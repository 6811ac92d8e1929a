using Akka.Actor;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Inspection;
using Akka.Consensus.Names;
using Akka.Consensus.Transactions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.WebConsole;

/// <summary>Which route shows what.</summary>
internal sealed class ConsoleRoutes(IServiceProvider services)
{
    // The nodes of one cluster answer at about the same time.
    private static readonly TimeSpan TransactionWait = TimeSpan.FromMilliseconds(400);

    // Not before the first request: Akka.Hosting creates the ActorSystem when the host starts.
    private ActorSystem System => services.GetRequiredService<ActorSystem>();

    private ConsensusInspector Inspector => new(ReplicatedLocks.Get(System));

    /// <param name="endpoints">The application.</param>
    /// <param name="prefix">The path of the first page.</param>
    /// <param name="operatorOf">The name of a request's user; null if that user may not act.</param>
    public static RouteGroupBuilder Map(IEndpointRouteBuilder endpoints, string prefix, Func<HttpContext, Task<string?>> operatorOf)
    {
        var (group, services) = (endpoints.MapGroup(prefix), endpoints.ServiceProvider);
        group.ExcludeFromDescription();
        new ConsoleRoutes(services).MapViews(group, new LiveViews(services, operatorOf));
        var forms = new ActionForms(services, operatorOf);
        foreach (var (route, plan) in Actions.All)
            group.MapMethods(route, [HttpMethods.Get, HttpMethods.Post], Guarded(context => forms.AnswerAsync(context, route, plan)));
        group.MapGet(ActionForms.ResultRoute, Guarded(forms.ShowResultAsync));
        foreach (var (file, type, text) in Assets.All)
            group.MapGet(file, Guarded(Results.Content(text, $"{type}; charset=utf-8").ExecuteAsync));
        return group;
    }

    private static RequestDelegate Guarded(RequestDelegate answer) => context =>
    {
        var headers = context.Response.Headers;
        (headers.ContentSecurityPolicy, headers.XContentTypeOptions, headers["Referrer-Policy"]) =
            (Assets.Policy, "nosniff", "same-origin");
        (headers.CacheControl, headers.Pragma) = ("no-cache, no-store", "no-cache");
        return answer(context);
    };

    private static string Text(IQueryCollection query, string key) => query[key].ToString() is var text && ResourceName.IsBounded(text)
        ? text
        : throw new BadHttpRequestException($"The {key} is too long: a lock's name has at most {ResourceName.MaxBytes} bytes.");

    private void MapViews(RouteGroupBuilder group, LiveViews live)
    {
        Add("/", "Overview", _ => ReadOverviewAsync(), (reading, visit) => ContentionPages.First(reading, visit.MayAct));
        Add("cluster", "Akka cluster", _ => ReadAsync(ClusterActors.ReadAsync),
            (reading, visit) => ClusterPage.Draw(reading.Value, reading.IsConfirmed, visit.MayAct));
        Add("graph", "Wait-for graph", _ => Inspector.GetContentionAsync(), (reading, _) => GraphPage.Draw(reading));
        Add("prefixes", "Prefixes", _ => Inspector.GetActivityAsync(), (reading, _) => ContentionPages.Prefixes(reading));
        Add("lock", "Lock", query => Text(query, "name") is [_, ..] name
            ? ReadAsync(source => LockPage.ReadAsync(source, name))
            : throw new BadHttpRequestException("Name a lock: lock?name=orders/42"),
            (reading, visit) => LockPage.Draw(reading, visit.MayAct));
        Add("locks", "Locks", query => SearchAsync(Text(query, "prefix"), Text(query, "after")),
            (reading, visit) => ListPages.Locks(reading.Value, Text(visit.Query, "prefix")), query =>
                ListPages.Search(query["prefix"].ToString()));
        Add("elections", "Elections", query => SearchAsync(ElectionName.Prefix, Text(query, "after")),
            (reading, _) => ListPages.Elections(reading.Value));
        Add("partitions", "Partitions", _ => ReadAsync(PartitionedWork.ReadAsync), (reading, _) => ListPages.Partitions(reading.Value));
        Add("schedules", "Schedules", _ => ReadAsync(ScheduledJob.ReadAsync),
            (reading, visit) => SchedulesPage.Draw(reading.Value, visit.MayAct));
        Add("sessions", "Sessions", query => ReadAsync(source => source.ListSessionsAsync(Actions.Number(query, "after", absent: 0))),
            (reading, visit) => ListPages.Sessions(reading.Value, visit.MayAct));
        Add("transactions", "Transactions", _ => ReadAsync(_ => ListTransactionsAsync()),
            (reading, visit) => reading.Value.Draw(visit.Query["id"].ToString()));
        Add("state-machines", "State machines", _ => ReadAsync(source => Task.FromResult(source.Status.StateMachines)),
            (reading, _) => ListPages.StateMachines(reading.Value));

        void Add<T>(string route, string title, Func<IQueryCollection, Task<Reading<T>>> read,
            Func<Reading<T>, Visit, Html> draw, Func<IQueryCollection, Html>? form = null) =>
            group.MapGet(route, Guarded(context => live.AnswerAsync(context, new View<T>(route, title, read, draw, form))));
    }

    // Several browsers share a reading, so none of them may cancel it.
    private Task<Reading<T>> ReadAsync<T>(Func<ConsensusInspector.Source, Task<T>> read) =>
        Inspector.ReadAsync(read, CancellationToken.None);

    private Task<Reading<LockListing>> SearchAsync(string prefix, string after) => ReadAsync(source => source.SearchAsync(prefix, after));

    private Task<Reading<Overview>> ReadOverviewAsync() => ReadAsync(async source =>
    {
        var summary = await ConsensusInspector.SummarizeAsync(source).ConfigureAwait(false);
        var activity = await ConsensusInspector.FindActivityAsync(source).ConfigureAwait(false);
        var members = source.Only is null ? await ConsensusMembers.Get(System).ListAsync().ConfigureAwait(false) : null;
        return new Overview(summary, members?.Members, activity.Incidents);
    });

    private async Task<TransactionsPage> ListTransactionsAsync()
    {
        var lists = await TransactionLists.AskAsync(System, TransactionWait, Consensus.Get(System).Settings.RequestTimeout)
            .ConfigureAwait(false);
        return lists.Count > 0
            ? TransactionsPage.From(lists)
            : throw new ConsensusUnavailableException("No node responded with its transactions.");
    }
}
